export * from "../../config/file/filesBeside";
