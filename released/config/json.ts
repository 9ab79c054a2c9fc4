export * from "../../config/json";
