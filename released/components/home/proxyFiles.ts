export * from "../../../components/home/proxyFiles";
