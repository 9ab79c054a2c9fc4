export * from "../../../components/dns/credentials";
