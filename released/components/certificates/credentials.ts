export * from "../../../components/certificates/credentials";
