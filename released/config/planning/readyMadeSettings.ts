export * from "../../../config/planning/readyMadeSettings";
