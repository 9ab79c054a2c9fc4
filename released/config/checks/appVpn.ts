export * from "../../../config/checks/applications/vpn";
