export * from "../../../config/model/cost/hetznerBillables";
