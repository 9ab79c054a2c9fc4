export * from "../../config/validate";
