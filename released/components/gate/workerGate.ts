export * from "../../../components/gate/workerGate";
