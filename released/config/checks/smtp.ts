export * from "../../../config/checks/smtp";
