export * from "../../../config/prices/priceTable";
