export * from "../../../components/apps/deployedApps";
