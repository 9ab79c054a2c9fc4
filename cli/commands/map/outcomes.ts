import type { App } from "../../../config/model/apps/apps";
import type { Failure, FailureImpact } from "../../../config/model/cluster/failureImpact";
import { isHomeOnly } from "../../../config/model/network/homeAccess";
import { valueAt } from "../../../config/base/values";
import { appDatabase, sharedCluster } from "../../../features/postgres/databases";
import {
  type ClusterMap,
  databaseTitle,
  type MapPod,
  type MapWorkload,
  podsOn,
  quorumServices,
  requestedMiB,
} from "./model";
import { runningApps } from "./plannedPlacement";

/** `moves`: it is down until Kubernetes has started it on another node. */
export type WorkloadState = "up" | "degraded" | "moves" | "down";

export interface WorkloadOutcome {
  readonly state: WorkloadState;
  readonly reason: string;
  /** With `moves`: a node that has room for it. */
  readonly target?: string;
  /** With `degraded`: it runs, but a workload that it needs does not. */
  readonly lacksDependency?: true;
}

const up: WorkloadOutcome = { state: "up", reason: "" };
const down = (reason: string): WorkloadOutcome => ({ state: "down", reason });

/** Whether an application cannot work fully without a workload. */
const dependsOn = (app: App, other: MapWorkload): boolean =>
  app.calls.some((called) => called === other.app) ||
  [appDatabase(app) ?? []].flat().some(({ cluster }) => other.name === databaseTitle(cluster)) ||
  (Boolean(valueAt(app, "login")) && other.section === "login" && other.name.endsWith("-server"));

/** What a failure does to each workload of the map, in their order. */
export function outcomesOf(
  { settings, nodes, workloads }: ClusterMap,
  { nodes: failed = [], siteLink = false }: Failure,
  impact: FailureImpact,
): readonly WorkloadOutcome[] {
  const sites = new Map(settings.nodes.map(({ name, site }) => [name, site]));
  const reaches = (from: readonly string[], to: string): boolean =>
    !failed.includes(to) && from.some((one) => !siteLink || sites.get(one) === sites.get(to));
  const freeMiB = new Map(
    nodes
      .filter(({ name }) => reaches(impact.writableOn, name))
      .map(({ name, capacityMiB }) => [name, capacityMiB - requestedMiB(workloads, name)]),
  );
  const apps = runningApps(settings);
  const appOf = ({ app }: MapWorkload): App | undefined => apps.find(({ name }) => name === app);

  /** The nodes that pass requests to a workload. Undefined if it has no host name. */
  function entryOf(workload: MapWorkload): readonly string[] | undefined {
    if (workload.section === "inference" && workload.kind === "service") return impact.ingressOn;
    const app = appOf(workload);
    if (app === undefined || app.hostnames.length === 0) return undefined;
    return isHomeOnly(app) ? impact.homeIngressOn : impact.ingressOn;
  }

  function replace({ movesTo, hasVolume, requestMiB }: MapPod): WorkloadOutcome {
    if (hasVolume) return down("volume attached to a failed node");
    if (!movesTo.some((name) => !failed.includes(name))) return down("no other node fits");
    if (!impact.etcdHasQuorum) return down("no restart without the Kubernetes API");
    const target = movesTo.find((name) => (freeMiB.get(name) ?? -1) >= requestMiB);
    if (target === undefined) return down("no other node has enough memory");
    freeMiB.set(target, (freeMiB.get(target) ?? 0) - requestMiB);
    return { state: "moves", reason: "on another node, after 5 minutes", target };
  }

  function ownOutcome(workload: MapWorkload): WorkloadOutcome {
    const { name, section, pods, isPerNode } = workload;
    const running = pods.flatMap(({ node, isReady }) =>
      node === undefined || !isReady || failed.includes(node) ? [] : [node],
    );
    const [lost] = failed.flatMap((node) => podsOn(workload, node));
    if (isPerNode && (lost !== undefined || running.length === pods.length)) return up;
    if (running.length === 0) return lost === undefined ? down("no pod is ready") : replace(lost);
    const hasQuorum =
      (section === "dns" && name === quorumServices.dns) ||
      (section === "postgres" && name === databaseTitle(sharedCluster)) ||
      (section === "vault" &&
        name === quorumServices.vault &&
        settings.vault.storage.backend === "raft");
    if (hasQuorum && !impact.databaseIsWritable) return down("no quorum");
    const entry = entryOf(workload);
    if (entry !== undefined && !running.some((node) => reaches(entry, node)))
      return down("running, but unreachable for clients");
    const count = hasQuorum ? Math.min(running.length, impact.databaseMembers) : running.length;
    if (count === pods.length) return up;
    return { state: "degraded", reason: `${count} of ${pods.length} pods up` };
  }

  const own = workloads.map(ownOutcome);
  return workloads.map((workload, index): WorkloadOutcome => {
    const app = appOf(workload);
    const outcome = own[index] ?? up;
    if (app === undefined || outcome.state === "down" || outcome.state === "moves") return outcome;
    const ownNodes = workload.pods.flatMap(({ node }) => node ?? []);
    const isCutOff = ({ pods }: MapWorkload): boolean =>
      siteLink && !pods.some(({ node }) => node !== undefined && reaches(ownNodes, node));
    const missing = workloads.find(
      (other, at) => dependsOn(app, other) && (own[at]?.state === "down" || isCutOff(other)),
    );
    return missing
      ? { state: "degraded", reason: `cannot reach ${missing.name}`, lacksDependency: true }
      : outcome;
  });
}
