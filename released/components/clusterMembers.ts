export * from "../../components/clusterMembers";
