export * from "../../../components/apps/guard";
