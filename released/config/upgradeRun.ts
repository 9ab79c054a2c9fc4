export * from "../../config/upgradeRun";
