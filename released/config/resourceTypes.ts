export * from "../../config/resourceTypes";
