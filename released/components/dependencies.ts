export * from "../../components/dependencies";
