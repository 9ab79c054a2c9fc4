export * from "../../../config/prices/regions";
