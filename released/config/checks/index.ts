export * from "../../../config/checks/index";
