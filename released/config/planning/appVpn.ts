export * from "../../../config/planning/appVpn";
