export * from "../../../components/gate/gateHooks";
