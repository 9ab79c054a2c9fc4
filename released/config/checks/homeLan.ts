export * from "../../../config/checks/network/homeLan";
