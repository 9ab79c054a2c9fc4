export * from "../../../config/model/cost/quantity";
