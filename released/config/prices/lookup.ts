export * from "../../../config/model/cost/lookup";
