export * from "../../../components/apps/deploymentHooks";
