export * from "../../../config/checks/appVpn";
