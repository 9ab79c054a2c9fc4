export * from "../../components/apps/publicRoute";
