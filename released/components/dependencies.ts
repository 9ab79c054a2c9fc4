export * from "../../components/run/dependencies";
