export * from "../../components/firewallRules";
