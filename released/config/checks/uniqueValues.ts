export * from "../../../config/checks/uniqueValues";
