export * from "../../../config/model/apps/names";
