export * from "../../components/home/homeAccess";
