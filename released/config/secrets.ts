export * from "../../config/secrets";
