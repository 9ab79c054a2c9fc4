export * from "../../../config/base/secrets/x509";
