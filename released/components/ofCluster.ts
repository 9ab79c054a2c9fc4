export { clusterCount, ofCluster } from "../../components/run/ofCluster";
