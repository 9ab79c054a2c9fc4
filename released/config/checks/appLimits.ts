export * from "../../../config/checks/appLimits";
