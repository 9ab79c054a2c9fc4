export * from "../../config/cleanForm";
