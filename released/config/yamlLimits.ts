export * from "../../config/yamlLimits";
