export * from "../../../components/platform/chartUpgrade";
