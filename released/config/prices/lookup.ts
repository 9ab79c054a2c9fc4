export * from "../../../config/prices/lookup";
