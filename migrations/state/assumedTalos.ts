/**
 * The Talos of a stack file that names none, if the state cannot be read. 0.5.0 to 0.7.0 deployed it by default. The
 * version guard of the nodes rejects the run if the cluster has another.
 */
export const assumedTalos = "v1.13.14";
