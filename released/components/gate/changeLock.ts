export * from "../../../components/gate/changeLock";
