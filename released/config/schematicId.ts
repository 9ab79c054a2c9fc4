export * from "../../config/schematicId";
