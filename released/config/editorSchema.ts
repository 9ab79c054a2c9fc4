export * from "../../config/sections/editorSchema";
