import { valueAt } from "../../../config/values";
import { parseStackFile } from "../../../config/stackText";
import { readStackFile } from "../../../config/stackFile";
import { decryptSettings } from "../../../config/encryptedSettings";
import { versionKeys } from "../../../config/deployedVersions";
import type { NodeContext } from "./context";
import type { Target } from "./upgradeSteps";

/** The versions of Talos and Kubernetes that the stack file names. */
export function targetOf({ directory, stack, settings }: NodeContext): Target {
  const { sections } = parseStackFile(
    decryptSettings(directory, stack, readStackFile(directory, stack)),
  );
  const named = versionKeys.filter((key) => typeof valueAt(sections, "cluster", key) === "string");
  return Object.fromEntries(named.map((key) => [key, settings.cluster[key]]));
}
