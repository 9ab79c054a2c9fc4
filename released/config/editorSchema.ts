export * from "../../config/editorSchema";
