export * from "../../config/stackState";
