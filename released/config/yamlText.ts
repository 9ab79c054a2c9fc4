export * from "../../config/file/yamlText";
