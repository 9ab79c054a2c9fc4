export * from "../../../components/secrets/chartValues";
