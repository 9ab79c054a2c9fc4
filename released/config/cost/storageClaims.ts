export * from "../../../config/model/cost/storageClaims";
