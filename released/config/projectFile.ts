export * from "../../config/projectFile";
