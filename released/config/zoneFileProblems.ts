export * from "../../config/file/zoneFileProblems";
