import { type Json, textAt, valueAt } from "../../../base/json";
import { minorDistance, tagOf } from "../../../base/versions";
import { patchesFor } from "../../../config/model/nodes/patches";
import { type TopologySettings, topologyOf } from "../../../config/model/nodes/topology";
import type { NodeSettings, Settings } from "../../../config/sections/settings";
import type { TypedDocument } from "./document";
import { imageIn } from "./versions";

export interface TimeSyncConfig extends TypedDocument {
  readonly kind: "TimeSyncConfig";
  readonly bootTimeout: string;
}

/**
 * By default, Talos starts etcd and the kubelet only after it has reached a time server. A cluster whose core is at
 * home must start without the internet. A VM has the time of its host, and Talos keeps trying in the background.
 */
export const timeDocuments = (
  settings: TopologySettings,
  { site }: NodeSettings,
): readonly TimeSyncConfig[] =>
  site === "home" && topologyOf(settings).core === "home"
    ? [{ apiVersion: "v1alpha1", kind: "TimeSyncConfig", bootTimeout: "2m0s" }]
    : [];

interface TimeServerConfig extends TypedDocument {
  readonly kind: "TimeSyncConfig";
  readonly ntp: { readonly servers: readonly [string] };
}

/** Talos's default server. Talos asks a server that the machine config names by plain NTP. */
const timeServer: TimeServerConfig = {
  apiVersion: "v1alpha1",
  kind: "TimeSyncConfig",
  ntp: { servers: ["time.cloudflare.com"] },
};

/** Whether a Talos release asks its default server by NTS, which fails if a router intercepts 123/udp. */
export const usesNts = (talosVersion: string): boolean =>
  minorDistance("v1.14.0", talosVersion) >= 0;

/** Talos appends the servers of all patches, and rejects a `TimeSyncConfig` beside `machine.time`. */
function choosesTimeSource(patch: Json): boolean {
  if (valueAt(patch, "machine", "time") !== undefined) return true;
  const hasSource = ["ntp", "ptp"].some((key) => valueAt(patch, key) !== undefined);
  return textAt(patch, "kind") === "TimeSyncConfig" && hasSource;
}

/** Whether a node is behind the home router, and no patch of the owner chooses its source of time. */
export const asksDefaultServerFromHome = (settings: Settings, node: NodeSettings): boolean =>
  node.site === "home" &&
  !(patchesFor(node, settings.talosPatches) as readonly Json[]).some(choosesTimeSource);

/** Keeps a home node on plain NTP. Without the time, Talos does not start its kubelet. */
export const timeServers = (settings: Settings, node: NodeSettings): readonly TimeServerConfig[] =>
  usesNts(settings.cluster.talosVersion) && asksDefaultServerFromHome(settings, node)
    ? [timeServer]
    : [];

/** A node that is deployed with NTS has booted with it, so its machine config stays as it is. */
export function withDeployedTimeSource(
  documents: readonly object[],
  deployedPatches: () => readonly Json[],
): readonly object[] {
  if (!documents.includes(timeServer)) return documents;
  const deployed = deployedPatches();
  const hasNts =
    usesNts(tagOf(imageIn(deployed, "machine", "install"))) && !deployed.some(choosesTimeSource);
  return hasNts ? documents.filter((document) => document !== timeServer) : documents;
}
