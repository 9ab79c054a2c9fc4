import { upstreamUrlOf } from "../../../config/model/nodes/registries";
import type { Settings } from "../../../config/sections/settings";
import type { TypedDocument } from "./document";

export interface RegistryMirrorConfig extends TypedDocument {
  readonly kind: "RegistryMirrorConfig";
  readonly name: string;
  readonly endpoints: readonly { readonly url: string; readonly overridePath?: true }[];
}

/**
 * Talos and containerd append `/v2` to an endpoint unless its path ends with it. `overridePath`
 * prevents that for paths below `/v2/`, such as a Harbor project.
 */
function endpoint(url: string): RegistryMirrorConfig["endpoints"][number] {
  const isBelowApiRoot = /\/v2\/+[^/]/.test(new URL(url).pathname);
  return { url, ...(isBelowApiRoot && { overridePath: true }) };
}

/** The upstream registry is the last endpoint, because a mirror may run in the cluster itself. */
export function registryMirrors(mirrors: Settings["registryMirrors"]): RegistryMirrorConfig[] {
  return Object.entries(mirrors).map(([registry, urls]) => ({
    apiVersion: "v1alpha1",
    kind: "RegistryMirrorConfig",
    name: registry,
    endpoints: [...urls, upstreamUrlOf(registry)].map(endpoint),
  }));
}
