export { clusterMtu, type MtuChain, mtuChain } from "../../config/model/network/mtuChain";
