export * from "../../config/cron";
