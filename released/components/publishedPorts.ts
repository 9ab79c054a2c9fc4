export * from "../../components/cluster/publishedPorts";
