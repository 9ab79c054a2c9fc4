export * from "../../../components/routing/routes";
