export * from "../../../config/checks/vault";
