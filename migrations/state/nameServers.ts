/**
 * The strategy of a public name server. A pod of 0.3.0 keeps the address from its Service until it is deleted, so it
 * must end before the rollout does.
 */
export const publicNameServerStrategy = "Recreate";
