/* The program takes some steps that protect data, or stops for them. With plain Pulumi, the owner lists a step to waive it. */

/** Set by a command that has taken these steps itself. */
export const stepsTakenVariable = "HYBRID_STEPS_TAKEN";

/** Environment variable with that list, separated by commas: `bucket,backup:wiki`. */
export const skipVariable = "HYBRID_SKIP";

/** `<step>` for the whole stack, or `<step>:<subject>` for one application. */
export const skippedSteps = (env: NodeJS.ProcessEnv = process.env): readonly string[] =>
  (env[skipVariable] ?? "").split(/[,\s]+/).filter(Boolean);

/** How to waive these steps under plain Pulumi. The owner's command keeps its options, such as the policy pack. */
export const waiverText = (steps: readonly string[]): string =>
  `repeat the command with ${skipVariable}=${[...new Set([...skippedSteps(), ...steps])].join(",")} in its environment`;
