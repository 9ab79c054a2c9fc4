export * from "../../config/yamlText";
