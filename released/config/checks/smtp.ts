export * from "../../../config/checks/platform/smtp";
