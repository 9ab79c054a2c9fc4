export * from "../../../config/model/apps/vpn";
