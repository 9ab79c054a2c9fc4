export * from "../../../config/checks/common/check";
