export * from "../../../config/planning/gatewayListeners";
