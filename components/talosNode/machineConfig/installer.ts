import { parseAllDocuments } from "yaml";
import type { Json } from "../../../base/json";
import { clusterMtu } from "../../../config/model/network/mtuChain";
import type { NodeSettings, Settings } from "../../../config/sections/settings";
import { nodeDocuments } from "./machineDocuments";
import { imageIn } from "./versions";

/** The installer in the `configPatches` of a state; empty if they have none. */
export function configuredInstaller(patches: unknown): string {
  const documents = [patches]
    .flat()
    .flatMap((text) => (typeof text === "string" ? parseAllDocuments(text) : []))
    .map((document) => document.toJS() as Json);
  return imageIn(documents, "machine", "install");
}

/** The installer in a node's machine config: that of its platform and its extensions, unless a patch sets another. */
export function nodeInstaller(
  settings: Settings,
  node: NodeSettings,
  talosVersion = settings.cluster.talosVersion,
): string {
  const withVersion = { ...settings, cluster: { ...settings.cluster, talosVersion } };
  const documents = nodeDocuments(withVersion, node, clusterMtu(settings.sites));
  return imageIn(documents as readonly Json[], "machine", "install");
}
