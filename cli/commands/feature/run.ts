import { loadSettings } from "../../../config/stackSettings";
import { features } from "../../../features";
import type { Invocation } from "../../stack/command";
import { runFeatureCommand } from "../../stack/featureCommand";

export function run({
  directory,
  stack,
  args: [key = "", ...args],
  interruption,
}: Pick<Invocation, "directory" | "stack" | "args" | "interruption">): Promise<number> {
  const settings = loadSettings(directory, stack, features);
  if (Object.hasOwn(features, key) && !settings.features?.some((one) => one.key === key)) {
    throw new Error(
      `hybrid:${key}: is missing in Pulumi.${stack}.yaml. Fix: add the section, and run 'hybrid up'`,
    );
  }
  return runFeatureCommand(key, { directory, stack, settings, args, interruption });
}
