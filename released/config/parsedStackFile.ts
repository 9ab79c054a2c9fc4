export * from "../../config/parsedStackFile";
