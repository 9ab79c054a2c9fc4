export * from "../../../components/gate/gateRequest";
