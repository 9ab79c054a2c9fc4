export * from "../../../config/model/features/siteCheck";
