import { type TopologySettings, topologyOf } from "../../config/model/nodes/topology";
import type { NodeSettings } from "../../config/sections/settings";
import type { TypedDocument } from "./document";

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
