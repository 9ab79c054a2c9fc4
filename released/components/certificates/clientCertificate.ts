export * from "../../../components/certificates/clientCertificate";
