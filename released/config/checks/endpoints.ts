export * from "../../../config/checks/endpoints";
