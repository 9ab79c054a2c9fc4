export * from "../../../components/secrets/stores";
