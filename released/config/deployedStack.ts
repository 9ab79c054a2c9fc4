export * from "../../config/deployed/changes/deployedStack";
