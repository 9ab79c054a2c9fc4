export * from "../../components/galeraDns";
