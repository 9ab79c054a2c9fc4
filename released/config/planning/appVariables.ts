export * from "../../../config/model/apps/variables";
