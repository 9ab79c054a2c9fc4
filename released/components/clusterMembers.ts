export * from "../../components/cluster/members";
