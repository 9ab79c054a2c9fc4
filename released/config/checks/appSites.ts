export * from "../../../config/checks/appSites";
