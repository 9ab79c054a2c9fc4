export * from "../../../config/model/cost/bill";
