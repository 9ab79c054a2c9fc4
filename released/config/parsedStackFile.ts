export * from "../../config/file/parsedStackFile";
