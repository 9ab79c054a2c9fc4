/** The path in release 0.1.0. */
export { clusterMtu, type MtuChain, mtuChain } from "../config/planning/mtuChain";
