export * from "../../../config/model/cost/priceTable";
