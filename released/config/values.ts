export * from "../../config/base/values";
