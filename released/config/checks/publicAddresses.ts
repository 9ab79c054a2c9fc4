export * from "../../../config/checks/publicAddresses";
