import * as pulumi from "@pulumi/pulumi";
import { valueAt } from "../base/values";
import { fullKey, parseSection } from "./file/configKeys";
import { type ProgramFacts, programKey } from "./file/programFacts";
import { isOfflinePreview, isSimulated } from "./run/simulatedRun";

/* The lab deploys a program with loopback addresses. So it hands the rewritten settings back, in its configuration. */

const configured = (key: string): unknown => parseSection(pulumi.runtime.getConfig(key));

/** No real stack can replace the arguments of its program. */
const ofLab = (): ProgramFacts | undefined =>
  isSimulated() ? (configured(programKey) as ProgramFacts | undefined) : undefined;

/** The argument `settings` of a HybridCluster, or what the lab has made of it. */
export function settingsOfRun(written: object): object {
  const entries = ofLab()?.sections.map((key) => [key, configured(fullKey(key))] as const);
  return entries === undefined ? written : Object.fromEntries(entries);
}

/** The argument `node` of a TalosNode, or what the lab has made of it. */
export const workerOfRun = <Node extends { readonly name: string }>(written: Node): Node =>
  (ofLab()?.workers.find((node) => valueAt(node, "name") === written.name) as Node | undefined) ??
  written;

/** Whether the configuration has a dummy for each secret. A secret in the arguments would then have no valid form. */
export const hasDummySecrets = (): boolean => isOfflinePreview() || ofLab() !== undefined;
