export * from "../../../components/gate/clusterStatus";
