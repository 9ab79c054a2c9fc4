export * from "../../../config/model/apps/secrets";
