export * from "../../../config/checks/common/endpoints";
