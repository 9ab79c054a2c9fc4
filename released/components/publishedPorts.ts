export * from "../../components/gateway/publishedPorts";
