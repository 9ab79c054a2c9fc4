export * from "../../components/machines/firewallRules";
