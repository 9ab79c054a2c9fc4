export * from "../../config/stackSettings";
