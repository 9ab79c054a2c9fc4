export * from "../../components/publishedPorts";
