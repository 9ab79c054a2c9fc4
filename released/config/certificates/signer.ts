export * from "../../../config/certificates/signer";
