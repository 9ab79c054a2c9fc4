export * from "../../config/file/yamlLimits";
