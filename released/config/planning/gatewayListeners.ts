export * from "../../../config/model/network/gatewayListeners";
