export * from "../../../config/cost/ownersBill";
