/*
 * The program takes some steps that protect data, or stops for them. A command that has taken such a step lists it for
 * its deployment. With plain Pulumi, the owner lists a step to waive it.
 */

/** Environment variable with that list, separated by commas: `bucket,backup:wiki`. */
export const skipVariable = "HYBRID_SKIP";

/** `<step>` for the whole stack, or `<step>:<subject>` for one application. */
export const skippedSteps = (env: NodeJS.ProcessEnv = process.env): readonly string[] =>
  (env[skipVariable] ?? "").split(/[,\s]+/).filter(Boolean);

/** Whether this run leaves out a step, as a whole or for one subject. */
export const isSkipped = (step: string, subject?: string): boolean =>
  skippedSteps().some((entry) => entry === step || entry === `${step}:${subject ?? ""}`);

/** The variable for a run of Pulumi that skips these steps, and those that this process skips. */
export const skipping = (steps: readonly string[]): Readonly<Record<string, string>> => ({
  [skipVariable]: [...new Set([...skippedSteps(), ...steps])].join(","),
});

/** How to waive these steps under plain Pulumi. The owner's command keeps its options, such as the policy pack. */
export const waiverText = (steps: readonly string[]): string =>
  `repeat the command with ${skipVariable}=${skipping(steps)[skipVariable] ?? ""} in its environment`;
