export * from "../../../components/dns/zoneSigning";
