export * from "../../config/file/configSize";
