export * from "../../config/schema";
