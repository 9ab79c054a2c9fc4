export * from "../../../components/gate/controlPlaneGate";
