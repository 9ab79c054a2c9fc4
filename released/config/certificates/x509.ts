export * from "../../../config/certificates/x509";
