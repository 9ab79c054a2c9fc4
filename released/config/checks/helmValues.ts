export * from "../../../config/checks/helmValues";
