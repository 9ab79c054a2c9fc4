export * from "../../components/certificates/administratorFiles";
