export * from "../../../config/checks/input/uniqueValues";
