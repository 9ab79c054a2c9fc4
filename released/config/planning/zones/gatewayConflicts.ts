export * from "../../../../config/model/dns/gatewayConflicts";
