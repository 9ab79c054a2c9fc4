export * from "../../../config/model/cost/billable";
