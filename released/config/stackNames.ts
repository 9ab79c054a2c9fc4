export * from "../../config/stackNames";
