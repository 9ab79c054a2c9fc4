export * from "../../../config/checks/homeLan";
