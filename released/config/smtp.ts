export * from "../../config/smtp";
