export * from "../../../config/checks/addresses";
