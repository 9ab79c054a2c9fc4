export * from "../../../config/model/cost/hetznerPrices";
