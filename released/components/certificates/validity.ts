export * from "../../../components/certificates/validity";
