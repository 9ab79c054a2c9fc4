export * from "../../../config/planning/readyMade";
