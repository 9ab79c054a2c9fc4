export * from "../../../config/model/apps/extensions";
