export * from "../../config/deployed/state/upgradeRun";
