export * from "../../components/homeAccess";
