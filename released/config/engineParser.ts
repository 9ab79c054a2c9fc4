export * from "../../config/file/engineParser";
