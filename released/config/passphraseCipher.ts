export * from "../../config/passphraseCipher";
