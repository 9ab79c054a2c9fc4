export * from "../../../components/platform/hcloudCsiValues";
