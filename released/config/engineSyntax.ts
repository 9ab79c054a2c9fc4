export * from "../../config/file/engineSyntax";
