export * from "../../../config/checks/nodes/siteSettings";
