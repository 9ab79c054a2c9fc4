export * from "../../config/zoneFileProblems";
