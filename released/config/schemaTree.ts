export * from "../../config/schemaTree";
