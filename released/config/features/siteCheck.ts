export * from "../../../config/features/siteCheck";
