export * from "../../../config/cost/volumeLedger";
