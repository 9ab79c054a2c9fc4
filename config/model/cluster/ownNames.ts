import type { Settings } from "../../sections/settings";
import { isOlder } from "../../../base/versions";
import { gatewayNames } from "./hostnames";
import { registryOf } from "../nodes/mirrors";
import { hasSite, topologyOf } from "../nodes/topology";

/* Where the cluster resolves its own host names, so that it does not depend on the router. */

type EntrySettings = Pick<Settings, "gateway" | "nodes"> & Partial<Pick<Settings, "cluster">>;

/** MutatingAdmissionPolicy, which extends the Corefile of Talos, is stable from Kubernetes 1.36 on. */
export const extendsCoreDns = (kubernetesVersion: string): boolean =>
  !isOlder(kubernetesVersion, "v1.36.0");

/**
 * The addresses of the cluster's host names inside the cluster. Empty if public DNS decides: with a VPS, and behind a
 * proxy whose address is unknown. The Gateway cannot replace a proxy, which may have the only trusted certificates.
 */
export function ownNameAddresses(settings: EntrySettings): readonly string[] {
  if (hasSite(settings, "vps")) return [];
  const { proxy, address } = settings.gateway;
  if (proxy !== undefined) return proxy.address === undefined ? [] : [proxy.address];
  if (address !== undefined) return [address];
  const { nodes } = topologyOf(settings).entry;
  return nodes.flatMap((node) => (node.site === "home" ? [node.address] : [])).sort();
}

const ownAmong = (settings: Settings, names: readonly (string | undefined)[]): readonly string[] =>
  gatewayNames(settings)
    .filter((name) => names.includes(name))
    .sort();

/** The own host names that the API servers call. */
export const apiServerHostnames = (settings: Settings): readonly string[] =>
  ownAmong(
    settings,
    (settings.features ?? []).flatMap(({ plan }) => plan.apiServerHosts ?? []),
  );

/** The own host names from which nodes pull images. Not all names: a new application would change each machine config. */
export function nodeHostnames(settings: Settings): readonly string[] {
  const { apps, registryMirrors, features = [] } = settings;
  const containers = apps.flatMap((app) => [app, ...(app.containers ?? []), ...(app.setup ?? [])]);
  return ownAmong(settings, [
    ...[registryOf(apps)?.hostname].flat(),
    ...containers.map(({ image }) => image?.split(/[:/]/)[0]),
    ...Object.values(registryMirrors).flatMap((urls) => urls.map((url) => new URL(url).hostname)),
    ...features.flatMap(({ plan }) => plan.registryHosts ?? []),
  ]);
}
