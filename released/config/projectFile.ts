export * from "../../config/file/projectFile";
