export * from "../../config/fix";
