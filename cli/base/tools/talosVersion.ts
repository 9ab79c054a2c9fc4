import { deployedVersions } from "../../../config/deployedVersions";
import type { Settings } from "../../../config/schema";
import { readStackFile } from "../../../config/stackFile";
import { stackNames } from "../../../config/stackNames";
import { parseStackFile } from "../../../config/stackText";
import { valueAt } from "../../../config/values";

/** `cluster.talosVersion` as a stack file has it, without the default. */
const writtenVersion = (directory: string, stack: string): unknown =>
  valueAt(parseStackFile(readStackFile(directory, stack)).sections, "cluster", "talosVersion");

/** The settings with the Talos that the program plans: if the stack file names none, that of the state. */
export function withPlannedTalos(
  { directory, stack, settings }: { directory: string; stack: string; settings: Settings },
  resources: unknown,
): Settings {
  const talosVersion = deployedVersions(resources)?.talosVersion;
  if (talosVersion === undefined || writtenVersion(directory, stack) !== undefined) return settings;
  return { ...settings, cluster: { ...settings.cluster, talosVersion } };
}

/** The versions of Talos that the stack files of a project name. The commands of a stack report a broken file. */
export const writtenTalosVersions = (directory: string): readonly string[] =>
  stackNames(directory).flatMap((stack) => {
    try {
      const version = writtenVersion(directory, stack);
      return typeof version === "string" ? [version] : [];
    } catch {
      return [];
    }
  });
