export * from "../../components/vault";
