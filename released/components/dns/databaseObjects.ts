export * from "../../../components/dns/databaseObjects";
