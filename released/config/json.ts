export * from "../../config/base/json";
