export * from "../../../config/model/cost/volumeLedger";
