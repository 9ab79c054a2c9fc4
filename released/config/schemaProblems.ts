export * from "../../config/checks/input/schemaProblems";
