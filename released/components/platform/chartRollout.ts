export * from "../../../components/platform/chartRollout";
