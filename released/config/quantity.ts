export * from "../../config/base/quantity";
