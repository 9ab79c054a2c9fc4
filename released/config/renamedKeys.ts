export * from "../../config/renamedKeys";
