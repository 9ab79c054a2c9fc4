import { featureFile } from "../../config/features/featureFile";
import { formatValue } from "../../config/problem";
import type { Settings } from "../../config/schema";

/** The argument of the function in a feature's `command.ts`. */
export interface CommandContext<Own = unknown> {
  /** Directory of Pulumi.yaml. */
  readonly directory: string;
  readonly stack: string;
  readonly settings: Settings;
  /** The validated section of the feature. */
  readonly own: Own;
  /** The arguments after the key of the feature. */
  readonly args: readonly string[];
  /** Aborted by Ctrl-C. The process ends when the command has cleaned up. */
  readonly interruption: AbortSignal;
}

/** The default export of `command.ts`. @returns the exit code */
export type FeatureCommand<Own = unknown> = (context: CommandContext<Own>) => Promise<number>;

/**
 * Runs the command of an enabled feature.
 *
 * @param sources the folder that contains `features`
 * @throws Error if the feature is off, or has no command
 */
export function runFeatureCommand(
  key: string,
  context: Omit<CommandContext, "own">,
  sources?: string,
): Promise<number> {
  const { features = [] } = context.settings;
  const feature = features.find((one) => one.key === key);
  if (feature === undefined) {
    const enabled = features.map((one) => one.key).join(", ") || "none";
    throw new Error(
      `feature: expected one that is on (${enabled}), got ${formatValue(key)}. Fix: correct the name, or add its section to Pulumi.${context.stack}.yaml`,
    );
  }
  const run = featureFile(key, "command", sources) as FeatureCommand | undefined;
  if (run === undefined) throw new Error(`feature: ${key} has no command`);
  return run({ ...context, own: feature.own });
}
