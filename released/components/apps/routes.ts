export * from "../../../components/apps/routes";
