export * from "../../components/publicRoute";
