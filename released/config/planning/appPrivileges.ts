export * from "../../../config/model/apps/privileges";
