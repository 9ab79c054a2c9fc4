export * from "../../../components/platform/charts";
