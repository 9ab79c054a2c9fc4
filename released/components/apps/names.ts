export * from "../../../components/apps/names";
