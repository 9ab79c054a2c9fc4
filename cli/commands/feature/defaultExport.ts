import { featureFile } from "../../../config/model/features/featureFile";
import type { StackContext } from "../../stack/context";
import { sectionOf } from "../../stack/featureCommand";

/* A feature that follows the guide of 0.3.0 or 0.4.0 has one command: the default export of its `command.ts`. */

export interface CommandContext<Own = unknown> extends Pick<
  StackContext,
  "directory" | "stack" | "settings" | "interruption"
> {
  /** The validated section of the feature. */
  readonly own: Own;
  /** The arguments after the key of the feature. */
  readonly args: readonly string[];
}

/** @returns the exit code */
export type FeatureCommand<Own = unknown> = (context: CommandContext<Own>) => Promise<number>;

/**
 * @param sources the folder that contains `features`
 * @throws Error if the feature is off, or has no command
 */
export function runFeatureCommand(
  key: string,
  context: Omit<CommandContext, "own">,
  sources?: string,
): Promise<number> {
  const own = sectionOf(context, key);
  const command = featureFile(key, "command", sources) as FeatureCommand | undefined;
  if (command === undefined) throw new Error(`feature: ${key} has no command`);
  return command({ ...context, own });
}
