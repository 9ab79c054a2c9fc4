export * from "../../config/base/cron";
