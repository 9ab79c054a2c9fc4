export * from "../../config/file/stackKeys";
