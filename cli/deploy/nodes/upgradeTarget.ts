import { valueAt } from "../../../config/values";
import { parseStackFile } from "../../../config/stackText";
import { readStackFile } from "../../../config/stackFile";
import { decryptSettings } from "../../../config/encryptedSettings";
import { versionKeys } from "../../../config/deployedVersions";
import type { Stack } from "../../stack/cluster/administrator";
import type { Target } from "./upgradeSteps";

/** The versions of Talos and Kubernetes that the stack file names. */
export function targetOf({ name, settings }: Stack): Target {
  const { sections } = parseStackFile(decryptSettings(".", name, readStackFile(".", name)));
  const named = versionKeys.filter((key) => typeof valueAt(sections, "cluster", key) === "string");
  return Object.fromEntries(named.map((key) => [key, settings.cluster[key]]));
}
