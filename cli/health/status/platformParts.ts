import { charts } from "../../../catalog";
import { machineVolumes } from "../../../catalog/localPath";
import { apiName, dnsNamespace, galeraName } from "../../../components/galeraDns/names";
import { proxyName, resolverName } from "../../../platform/homeAccess/components/names";
import { inferenceName, inferenceNamespace } from "../../../components/gpuInference/names";
import { backupSites, serverName } from "../../../platform/backups/model/server";
import { backupNamespace } from "../../../config/model/backups/volumeServers";
import type { PlannedObject } from "../../../base/kubernetes/object";
import type { Deployment, StatefulSet } from "../../../base/kubernetes/kinds/builtIn";
import { objectsOf } from "../../../config/model/plans/planObjects";
import { homeAccessPods, homeNamespace } from "../../../config/model/network/appAccess";
import {
  type InstalledRelease,
  installedParts,
} from "../../../config/model/cluster/installedParts";
import { workloadsOf } from "../../../config/model/cluster/memory";
import { topologyOf } from "../../../config/model/nodes/topology";
import type { Settings } from "../../../config/sections/settings";

/** A workload that the stack file implies. */
export interface Expected {
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
  /** Of a chart. Its values can change the name. */
  readonly release?: string;
  readonly replicas?: number;
}

/** A row of the platform: a chart that every cluster has, or a section of the stack file. */
export interface Part {
  readonly name: string;
  readonly namespaces: readonly string[];
  readonly expected: readonly Expected[];
  /** Those with a namespace have a route in it. */
  readonly hostnames: readonly { readonly hostname: string; readonly namespace?: string }[];
}

const kinds = ["Deployment", "StatefulSet", "DaemonSet", "Cluster"];

function ofRelease(release: InstalledRelease, { helmValues }: Settings): readonly Expected[] {
  const { chart, values } = release;
  return (
    workloadsOf(release, helmValues[chart.name])
      .filter(({ kind }) => kinds.includes(kind))
      // The program switches off the workloads of the core's charts that have no size.
      .filter(
        ({ containers }) => values !== undefined || containers.some(({ size }) => size?.requestMiB),
      )
      .map(({ kind, name, replicas }) => ({
        kind,
        name,
        namespace: chart.namespace,
        release: chart.release,
        replicas: replicas?.count ?? replicas?.default ?? 1,
      }))
  );
}

/** The workloads that the components create without a chart. The first one gives the version of its section. */
function ofCore(settings: Settings, section: string): readonly Expected[] {
  const { dns, vault } = settings;
  const all = (kind: string, namespace: string, ...names: readonly string[]): readonly Expected[] =>
    names.map((name) => ({ kind, namespace, name }));
  if (section === "inference") return all("Deployment", inferenceNamespace, inferenceName);
  if (section === "vault" && vault.external === undefined) {
    const { namespace, release } = charts[vault.flavor];
    const replicas = topologyOf(settings).quorum.length;
    return [{ kind: "StatefulSet", namespace, name: release, release, replicas }];
  }
  if (section === backupNamespace) {
    return all("Deployment", backupNamespace, ...backupSites(settings).map(serverName));
  }
  if (section === homeNamespace) {
    const names = homeAccessPods(settings).map(({ name }) => name.replace(" ", "-"));
    return all(
      "DaemonSet",
      homeNamespace,
      ...[proxyName, resolverName].filter((name) => names.includes(name)),
    );
  }
  if (section !== "dns" || dns.zones.length === 0) return [];
  const servers = dns.nameServers.map(({ node }) => `pdns-${node}`);
  return [
    ...all("Deployment", dnsNamespace, ...servers, apiName),
    // Its operator scales it to 0 in a recovery, which nobody may disturb.
    { kind: "StatefulSet", namespace: dnsNamespace, name: galeraName, replicas: 0 },
  ];
}

/** Prometheus Operator creates a StatefulSet. */
const asWorkload = (object: PlannedObject): PlannedObject =>
  object.kind === "Prometheus"
    ? {
        ...object,
        kind: "StatefulSet",
        metadata: { ...object.metadata, name: `prometheus-${object.metadata.name}` },
      }
    : object;

function expectedOf({ kind, metadata, spec }: PlannedObject): Expected {
  const stated = spec as Deployment["spec"] | StatefulSet["spec"];
  return {
    kind,
    namespace: metadata.namespace ?? "",
    name: metadata.name,
    replicas: stated?.replicas ?? 1,
  };
}

function sectionPart(settings: Settings, name: string): Part {
  const parts = installedParts(settings).filter(
    ({ section, namespaces }) => (section ?? namespaces[0]) === name,
  );
  const releases = parts.flatMap((part) => part.releases);
  const plan = settings.features?.find(({ key }) => key === name)?.plan ?? {};
  const objects = objectsOf(plan)
    .map(asWorkload)
    .filter(({ kind }) => kinds.includes(kind))
    .map(expectedOf);
  const { hostname } = settings.inference;
  const routes =
    name === "inference" && hostname ? [{ hostname, namespace: inferenceNamespace }] : plan.routes;
  return {
    name,
    namespaces: [
      ...parts.flatMap(({ namespaces }) => namespaces),
      ...releases.map(({ chart }) => chart.namespace),
    ],
    expected: [
      ...ofCore(settings, name),
      ...objects.filter(({ kind }) => kind === "Cluster"),
      ...releases.flatMap((release) => ofRelease(release, settings)),
      ...objects.filter(({ kind }) => kind !== "Cluster"),
    ],
    hostnames: [...(routes ?? []), ...(plan.hostnames ?? []).map((host) => ({ hostname: host }))],
  };
}

/** What the stack file implies besides its applications. A namespace belongs to the first part that has it. */
export function platformParts(settings: Settings): readonly Part[] {
  const parts = installedParts(settings);
  const ofCharts = parts
    .filter(({ section }) => section === undefined)
    .flatMap(({ releases }) => releases)
    .map((release): Part => ({
      // It has the chart of local-path.
      name: release.chart === machineVolumes ? machineVolumes.release : release.chart.name,
      namespaces: [release.chart.namespace],
      expected: ofRelease(release, settings),
      hostnames: [],
    }));
  const sections = parts.flatMap(
    ({ section, namespaces }) =>
      section ?? namespaces.filter((name) => [homeNamespace, backupNamespace].includes(name)),
  );
  return [
    { name: "kubernetes", namespaces: ["kube-system"], expected: [], hostnames: [] },
    ...ofCharts,
    ...[...new Set(sections)].map((name) => sectionPart(settings, name)),
  ];
}
