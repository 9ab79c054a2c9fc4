export * from "../../../components/apps/deployment";
