/** Environment variable of an engine with simulated vendors. The endpoints of its stack file do not exist. */
export const simulatedVariable = "HYBRID_SIMULATED_VENDORS";
