export * from "../../../components/gate/newCluster";
