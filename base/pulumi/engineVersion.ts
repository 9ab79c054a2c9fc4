/** The oldest Pulumi CLI that runs the program. */
export const oldestEngine = "3.259.0";

/** Earlier ones may walk every path through the dependencies of a resource whose deletion has failed. */
export const oldestSafeEngine = "3.277.0";

export const engineAdvisory = {
  seen: `a Pulumi CLI before ${oldestSafeEngine} can hang after a failed deletion, and keep the stack locked`,
  fix: `install Pulumi ${oldestSafeEngine} or newer (docs/start/tools.md)`,
} as const;
