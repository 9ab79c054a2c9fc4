export * from "../../components/administratorFiles";
