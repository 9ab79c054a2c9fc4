export * from "../../../components/home/proxy";
