export * from "../../config/file/stackFile";
