export * from "../../../components/apps/registry";
