export * from "../../../config/checks/network/addresses";
