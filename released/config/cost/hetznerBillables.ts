export * from "../../../config/cost/hetznerBillables";
