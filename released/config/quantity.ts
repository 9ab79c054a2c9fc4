export * from "../../config/quantity";
