export * from "../../config/vaultSchema";
