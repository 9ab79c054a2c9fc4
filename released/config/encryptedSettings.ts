export * from "../../config/encryptedSettings";
