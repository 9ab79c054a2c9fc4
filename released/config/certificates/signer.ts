export * from "../../../config/base/secrets/signer";
