export * from "../../config/smtp";
export { smtpPasswordKey } from "../../config/secrets";
