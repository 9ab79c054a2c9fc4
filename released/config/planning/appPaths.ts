export * from "../../../config/model/apps/paths";
