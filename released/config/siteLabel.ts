export * from "../../config/siteLabel";
