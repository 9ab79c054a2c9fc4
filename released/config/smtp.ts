export * from "../../config/sections/smtp";
export { smtpPasswordKey } from "../../config/base/secrets/coreSecrets";
