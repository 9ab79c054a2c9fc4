export { clusterMtu, type MtuChain, mtuChain } from "../../config/planning/mtuChain";
