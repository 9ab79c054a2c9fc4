export * from "../../../config/checks/network/publicAddresses";
