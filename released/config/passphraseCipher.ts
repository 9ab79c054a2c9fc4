export * from "../../config/base/secrets/passphraseCipher";
