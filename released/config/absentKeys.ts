export * from "../../config/absentKeys";
