export * from "../../../config/planning/shapeChanges";
