/** Environment variable that `hybrid recover` sets for its Pulumi runs. */
export const recoveryVariable = "HYBRID_RECOVERY";

/** Such a run changes no Secret. It must also work with a state that lacks keys. */
export const isRecovery = (): boolean => process.env[recoveryVariable] === "true";
