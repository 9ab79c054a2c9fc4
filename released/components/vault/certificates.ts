export * from "../../../components/vault/certificates";
