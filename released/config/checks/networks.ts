export * from "../../../config/checks/network/networks";
