export * from "../../config/file/encryptedSettings";
