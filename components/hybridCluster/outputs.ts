// @lazyImports
import * as pulumi from "@pulumi/pulumi";
import { resourceType } from "../../base/pulumi/resourceTypes";
import type { FixedSettings } from "../../config/deployed/changes/fixedSettings";
import { failureImpactSummary } from "../../config/model/cluster/failureImpact";
import type { Settings } from "../../config/sections/settings";
import { compositionOf } from "../shared/run/composition";
import { platformOfSettings } from "../shared/run/platform";
import { backupIdentity } from "../shared/uploads/sealBackup";
import type { PersistentAuth } from "./persistentAuth";

/** The outputs of a stack, by name. */
export type StackOutputs = Readonly<Record<string, unknown>>;

/** What the outputs take from a HybridCluster. */
type Cluster = Readonly<
  Record<"nodes" | "endpoints" | "kubeconfig" | "talosconfig" | "mtu", unknown>
> & {
  readonly settings: Settings;
  readonly auth: PersistentAuth;
};

/** The outputs of a cluster, with those of the components and the platform that exist so far. */
export function outputsOf(cluster: Cluster, fixedSettings: Promise<FixedSettings>): StackOutputs {
  const { settings, auth } = cluster;
  const { outputs, backups, components } = compositionOf(settings);
  const created = { ...settings, components: [...components.values()] };
  const all = {
    fixedSettings,
    nodes: cluster.nodes,
    endpoints: cluster.endpoints,
    kubeconfig: cluster.kubeconfig,
    talosconfig: cluster.talosconfig,
    mtu: cluster.mtu,
    survival: failureImpactSummary(created, platformOfSettings(settings)?.placedApps(settings)),
    backups,
    backupIdentity: (settings.backup ?? settings.dns.backup) && backupIdentity(auth.keys),
    ...outputs,
  };
  // Pulumi warns of each undefined output, such as that of a service which the stack does not have.
  return Object.fromEntries(Object.entries(all).filter(([, value]) => value !== undefined));
}

/**
 * Keeps the outputs of a cluster in the state, for the guards and the commands, whatever its program exports. It has no
 * inputs, so it is never updated, and a failed deployment leaves its former outputs.
 */
export class ClusterOutputs extends pulumi.ComponentResource {
  public constructor(name: string, cluster: pulumi.Resource & { readonly outputs: StackOutputs }) {
    super(resourceType.clusterOutputs, name, {}, { parent: cluster });
    // The wait lets the program create its other components.
    this.registerOutputs(Promise.resolve().then(() => cluster.outputs));
  }
}
