export * from "../../../config/cost/quantity";
