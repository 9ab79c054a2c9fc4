export * from "../../../config/cost/bill";
