export * from "../../../components/vault/loginJob";
