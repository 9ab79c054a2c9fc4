export * from "../../../config/model/cost/regions";
