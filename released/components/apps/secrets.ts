export * from "../../../components/apps/secrets";
