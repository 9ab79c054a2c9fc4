export * from "../../../components/apps/setup";
