/**
 * With this variable, the engine serializes the state once at the end of a run, and not after each step. A preview
 * discards these checkpoints. Any other run needs them: if it is killed, the state lacks all that it has created.
 */
export const skipCheckpointsVariable = "PULUMI_SKIP_CHECKPOINTS";

/** Whether the engine skips checkpoints in this environment. */
export const skipsCheckpoints = (env: NodeJS.ProcessEnv): boolean =>
  /^(1|true)$/i.test(env[skipCheckpointsVariable] ?? "");

/** No program that this process starts from now on inherits the variable. */
export function unsetSkipCheckpoints(): void {
  Reflect.deleteProperty(process.env, skipCheckpointsVariable);
}

/** The environment of one Pulumi command: a preview gets the variable, and any other command loses it. */
export function withCheckpointsFor(
  args: readonly string[],
  env: NodeJS.ProcessEnv,
): NodeJS.ProcessEnv {
  const { [skipCheckpointsVariable]: _inherited, ...others } = env;
  // After another option, `--preview-only` could be its value.
  const isPreview = args[0] === "preview" || args[1] === "--preview-only";
  return isPreview ? { ...others, [skipCheckpointsVariable]: "true" } : others;
}
