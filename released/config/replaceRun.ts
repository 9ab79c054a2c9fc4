export * from "../../config/replaceRun";
