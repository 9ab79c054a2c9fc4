export * from "../../config/engineSyntax";
