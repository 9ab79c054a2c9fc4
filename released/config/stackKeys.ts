export * from "../../config/stackKeys";
