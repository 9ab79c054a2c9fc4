export * from "../../config/load";
