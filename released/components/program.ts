export * from "../../components/program";
