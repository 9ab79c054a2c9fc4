import { loadSettings } from "../../config/stackSettings";
import { features } from "../../features";
import type { Invocation } from "../commandLine/definition";
import { runFeatureCommand } from "./featureCommand";

export function run({
  directory,
  stack,
  args: [key = "", ...args],
  interruption,
}: Omit<Invocation, "options">): Promise<number> {
  const settings = loadSettings(directory, stack, features);
  return runFeatureCommand(key, { directory, stack, settings, args, interruption });
}
