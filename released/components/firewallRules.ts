export * from "../../components/cluster/firewallRules";
