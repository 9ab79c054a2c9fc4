export * from "../../../components/apps/knativeService";
