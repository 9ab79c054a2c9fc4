export * from "../../../config/checks/platform/helmValues";
