export * from "../../config/values";
