export * from "../../config/root";
