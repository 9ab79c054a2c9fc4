export * from "../../../config/model/apps/apps";
