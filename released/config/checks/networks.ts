export * from "../../../config/checks/networks";
