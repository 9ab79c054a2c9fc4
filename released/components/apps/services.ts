export * from "../../../components/apps/services";
