export * from "../../config/schemaProblems";
