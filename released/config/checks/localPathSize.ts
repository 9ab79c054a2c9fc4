export * from "../../../config/checks/localPathSize";
