export * from "../../../config/planning/nodeChanges";
