export * from "../../../components/secrets/serviceSecret";
