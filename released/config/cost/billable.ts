export * from "../../../config/cost/billable";
