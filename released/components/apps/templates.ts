export * from "../../../components/apps/templates";
