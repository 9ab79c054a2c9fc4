export * from "../../../config/planning/placement";
