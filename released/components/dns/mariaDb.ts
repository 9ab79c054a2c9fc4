export * from "../../../components/dns/mariaDb";
