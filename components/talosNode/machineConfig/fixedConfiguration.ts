import * as pulumi from "@pulumi/pulumi";
import { parseAllDocuments } from "yaml";
import { printedChange } from "../../../config/problems/printedFix";
import {
  isList,
  isObject,
  type Json,
  type JsonObject,
  templateText,
  textAt,
  valueAt,
} from "../../../base/json";
import { encryptionChange } from "../../../config/model/storage/diskEncryption";
import { formatValue } from "../../../config/problems/problem";
import { resourceHook } from "../../shared/run/hooks";
import { versionChange } from "./versions";
import { keyName } from "../../../config/problems/wording";

const firstOf = (list: Json | undefined): string => (isList(list) ? templateText(list[0]) : "");

/** Settings that cannot change on a running node: their paths in the stack file and in the machine config. */
const readers = {
  "cluster.name": (document: Json) => textAt(document, "cluster", "clusterName"),
  "network.podCidr": (document: Json) =>
    firstOf(valueAt(document, "cluster", "network", "podSubnets")),
  "network.serviceCidr": (document: Json) =>
    firstOf(valueAt(document, "cluster", "network", "serviceSubnets")),
  localPathGiB: (document: Json) =>
    textAt(document, "kind") === "UserVolumeConfig" && textAt(document, "name") === "local-path"
      ? textAt(document, "provisioning", "maxSize").replace("GiB", "")
      : "",
} as const;

type Key = keyof typeof readers;
const keys = Object.keys(readers) as readonly Key[];

/** Reads the inputs of a `ConfigurationApply`: the generated configuration, then patches that override it. */
function documentsOf(inputs: unknown): readonly Json[] {
  const { machineConfigurationInput, configPatches } = (inputs ?? {}) as Record<string, unknown>;
  return [machineConfigurationInput, configPatches]
    .flat()
    .flatMap((text) => (typeof text === "string" ? parseAllDocuments(text) : []))
    .map((document) => document.toJS() as Json)
    .filter(isObject);
}

function fixedSettings(inputs: unknown): ReadonlyMap<Key, string> {
  const documents = documentsOf(inputs);
  return new Map(
    keys.flatMap((key) => {
      const value = documents.map(readers[key]).findLast((found) => found !== "");
      return value === undefined ? [] : [[key, value] as const];
    }),
  );
}

/**
 * The error for a change that a running node cannot take; undefined for any other change.
 *
 * @param isUpgrade whether `hybrid upgrade` makes the change, which has checked the versions
 */
export function fixedSettingChange(
  nodeName: string,
  oldInputs: unknown,
  newInputs: unknown,
  isUpgrade = false,
  stack?: string,
): string | undefined {
  const [before, after] = [fixedSettings(oldInputs), fixedSettings(newInputs)];
  // Without a network, the configuration is of another kind, or unknown in this preview.
  if (!before.has("network.podCidr") || !after.has("network.podCidr")) return undefined;
  for (const key of keys) {
    const isVolume = key === "localPathGiB";
    const [old, wanted] = [before, after].map((values) => values.get(key) ?? (isVolume ? "0" : ""));
    if (!old || !wanted || old === wanted) continue;
    if (isVolume) {
      return (
        `${keyName("nodes")}: ${nodeName}: localPathGiB of a running node cannot change, got ${wanted} for ${old}. ` +
        `Fix: in the stack file, set it to ${old}, or replace the node (docs/runbooks/README.md)`
      );
    }
    return `${keyName(key)}: a running cluster cannot change it, got ${formatValue(wanted)} for ${formatValue(old)}. Fix: ${printedChange({ path: key, value: old }, stack)}`;
  }
  const documents = [documentsOf(oldInputs), documentsOf(newInputs)] as const;
  const encryption = encryptionChange(...documents);
  // Unknown patches may contain the encryption.
  if (encryption !== undefined && valueAt(newInputs as Json, "configPatches") !== undefined) {
    return `${keyName("nodes")}: ${nodeName} ${encryption}. Fix: restore its encryption, or replace the node (docs/operate/operations.md#encrypt-a-running-cluster)`;
  }
  if (isUpgrade) return undefined;
  return versionChange(...documents, pulumi.getStack());
}

/** Rejects changes that a running node cannot apply, also during a preview. */
export const keepFixedSettings = (
  name: string,
  nodeName: string,
  isUpgrade = false,
  onUpdate?: (node: string, old: JsonObject, next: JsonObject) => void,
): pulumi.ResourceHook =>
  resourceHook(
    `${name}-fixed-settings`,
    ({ oldInputs = {}, newInputs = {} }) => {
      const inputs = [oldInputs, newInputs] as const;
      onUpdate?.(nodeName, ...inputs);
      const problem = fixedSettingChange(nodeName, ...inputs, isUpgrade, pulumi.getStack());
      if (problem !== undefined) throw new Error(problem);
    },
    { onDryRun: true },
  );
