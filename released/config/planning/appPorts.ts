export * from "../../../config/model/apps/ports";
