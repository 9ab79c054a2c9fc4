export * from "../../../config/model/cost/ownersBill";
