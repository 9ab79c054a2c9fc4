export * from "../../../config/checks/platform/vault";
