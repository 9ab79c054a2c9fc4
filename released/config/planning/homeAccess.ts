export * from "../../../config/model/network/homeAccess";
