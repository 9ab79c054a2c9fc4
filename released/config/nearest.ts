export * from "../../config/nearest";
