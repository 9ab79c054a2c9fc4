export * from "../../config/dnsSchema";
