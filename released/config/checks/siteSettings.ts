export * from "../../../config/checks/siteSettings";
