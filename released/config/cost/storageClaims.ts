export * from "../../../config/cost/storageClaims";
