export * from "../../../config/checks/storage/localPathSize";
