export * from "../../config/model/nodes/schematicId";
