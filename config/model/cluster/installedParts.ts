import { charts, type InstalledChart } from "../../../catalog";
import { containers } from "../../../catalog/containers";
import { machineVolumes } from "../../../catalog/localPath";
import { type Exports, exportsOf, wantsBackup } from "../storage/shares";
import { backupNamespace } from "../backups/volumeServers";
import type { PlannedPods, PlannedRelease } from "../plans/plan";
import { hasComponent } from "./createdComponents";
import { podsOfPlan } from "./pods";
import type { CoreSettings, Settings, Site } from "../../sections/settings";
import { sharesNamespace } from "../../sections/sharedStorage";
import type { ValidParts } from "../../sections/values/validParts";
import { homeNamespace, isHomeOnly } from "../network/appAccess";
import { hasAccountAt } from "../nodes/topology";
import { machinesWithVolumes } from "../storage/volumeClasses";

/** The settings that decide what a stack installs. An invalid size counts as 0. */
export type InstallationSettings = ValidParts<
  Pick<
    CoreSettings,
    "nodes" | "dns" | "vault" | "inference" | "apps" | "appBackups" | "sharedStorage" | "shares"
  >
> &
  Pick<Settings, "features" | "components">;

/** A release of the core has no values: the program enables exactly the workloads that have a size. */
export type InstalledRelease = Pick<PlannedRelease, "chart"> &
  Partial<Pick<PlannedRelease, "values">>;

/** What one part of a stack takes of the cluster. */
interface InstalledPart {
  /** Section of the stack file; undefined for what every cluster has. */
  readonly section?: string;
  /** In addition to those of the releases. */
  readonly namespaces: readonly string[];
  /** Namespaces that no application can have, although the part puts nothing into them. */
  readonly reserved?: readonly string[];
  readonly releases: readonly InstalledRelease[];
  readonly pods: readonly PlannedPods[];
  /** The site of its pods, if that does not depend on the topology. */
  readonly site?: Site;
}

const releasesOf = (...entries: readonly InstalledChart[]): readonly InstalledRelease[] =>
  entries.map((chart) => ({ chart }));

/** The request of a pod that the stack file sizes equals its limit. */
const configured = (memoryMiB = 0): PlannedPods["size"] => ({
  requestMiB: memoryMiB,
  limitMiB: memoryMiB,
});

const etcdBackupNamespace = "etcd-backup";

const cluster: InstalledPart = {
  namespaces: ["kube-node-lease", "gateway", charts.vault.namespace],
  reserved: [
    "default",
    "kube-public",
    // Talos lets its pods read etcd, also in a stack without snapshots.
    etcdBackupNamespace,
    // A cluster can get the other site later.
    charts.hcloudCsi.namespace,
    charts.proxmoxCsi.namespace,
  ],
  releases: releasesOf(charts.cilium, charts.localPath, charts.certManager),
  pods: [{ name: "CoreDNS", placement: "vps", size: containers.coreDns, replicas: 2 }],
};

/** The component Vault installs these, also with an external server. */
const secretsPart: InstalledPart = {
  namespaces: [],
  releases: releasesOf(charts.externalSecrets, charts.sealedSecrets, charts.reloader),
  pods: [],
};

/** The CSI driver of each site with servers or VMs. Without nodes, those of both sites. */
const storageParts = (settings: InstallationSettings): readonly InstalledPart[] =>
  (["vps", "home"] as const)
    .filter((site) => settings.nodes === undefined || hasAccountAt(settings, site))
    .map((site) => ({
      site,
      namespaces: [],
      releases: releasesOf(site === "vps" ? charts.hcloudCsi : charts.proxmoxCsi),
      pods: [],
    }));

const machineVolumesPart: InstalledPart = {
  namespaces: [],
  releases: releasesOf(machineVolumes),
  pods: [],
};

const dnsPart = ({ dns }: InstallationSettings): InstalledPart => ({
  section: "dns",
  namespaces: [],
  releases: releasesOf(
    charts.mariaDbOperatorCrds,
    charts.mariaDbOperator,
    charts.powerDnsOperator,
    charts.externalDns,
    charts.pdnsWebhook,
  ),
  pods: [{ name: "Galera", placement: "members", size: configured(dns?.databaseMemoryMiB) }],
});

const nameServerPart = ({ dns }: InstallationSettings): InstalledPart => ({
  section: "dns",
  site: "vps",
  namespaces: [],
  releases: [],
  pods: [
    // At home, the reserve for the system covers this sidecar.
    { name: "Galera agent", placement: "vps", size: containers.galeraAgent },
    { name: "PowerDNS", placement: "vps", size: configured(dns?.serverMemoryMiB), replicas: 2 },
  ],
});

const dnsProviderPart: InstalledPart = {
  section: "dns",
  namespaces: [],
  releases: releasesOf(charts.providerExternalDns),
  pods: [],
};

const vaultPart = ({ vault }: InstallationSettings): InstalledPart => {
  const chart = charts[vault?.flavor ?? "openbao"];
  // The stack file sizes the server, not its entry.
  const workloads = chart.workloads.filter(({ placement }) => placement !== "members");
  return {
    section: "vault",
    namespaces: [],
    releases: releasesOf({ ...chart, workloads }),
    pods: [{ name: "Vault", placement: "members", size: configured(vault?.memoryMiB) }],
  };
};

const csiPart: InstalledPart = {
  section: "vault",
  namespaces: [],
  releases: releasesOf(charts.secretsStoreCsi),
  pods: [{ name: "openbao-csi-provider", placement: "every", size: containers.csiProvider }],
};

const inferencePart = ({ inference }: InstallationSettings): InstalledPart => ({
  section: "inference",
  namespaces: [
    "inference",
    (inference?.gpuStack === "gpu-operator" ? charts.gpuOperator : charts.nvidiaDevicePlugin)
      .namespace,
  ],
  // The reserve for the system covers the pods of the GPU stack.
  releases: [],
  pods: [{ name: "model server", placement: "gpu", size: configured(inference?.memoryMiB) }],
});

/** Its pods run on each home node, where `homeMemory` counts them. */
const homeAccessPart: InstalledPart = { namespaces: [homeNamespace], releases: [], pods: [] };

/** Its servers work only beside the jobs of backups, and use the reserve of a node as these do. */
const backupPart: InstalledPart = { namespaces: [backupNamespace], releases: [], pods: [] };

const sharesPart: InstalledPart = { namespaces: [sharesNamespace], releases: [], pods: [] };

/** The parts that a stack installs: the core, DNS and inference if they are on, and the enabled features. */
export function installedParts(settings: InstallationSettings): readonly InstalledPart[] {
  const { dns, inference, vault, features = [] } = settings;
  const hasVault = hasComponent(settings, "Vault");
  return [
    cluster,
    ...(hasVault ? [secretsPart] : []),
    ...storageParts(settings),
    ...(machinesWithVolumes(settings).length > 0 ? [machineVolumesPart] : []),
    ...(dns?.zones?.length === 0 || dns === undefined
      ? []
      : [dnsPart(settings), nameServerPart(settings)]),
    ...(dns?.provider === undefined ? [] : [dnsProviderPart]),
    ...(hasVault && vault?.external === undefined ? [vaultPart(settings)] : []),
    ...(hasVault && vault?.csi === true ? [csiPart] : []),
    ...(inference?.hostname === undefined ? [] : [inferencePart(settings)]),
    ...(settings.apps?.some(isHomeOnly) ? [homeAccessPart] : []),
    ...(settings.appBackups === undefined ? [] : [backupPart]),
    ...(settings.appBackups !== undefined && exportsOf(settings as Exports).some(wantsBackup)
      ? [sharesPart]
      : []),
    ...features.map(({ key, plan }) => ({
      section: key,
      namespaces: plan.namespaces ?? [],
      releases: plan.releases ?? [],
      pods: podsOfPlan(plan),
    })),
  ];
}

const usedBy = ({ namespaces, releases }: InstalledPart): readonly string[] => [
  ...namespaces,
  ...releases.map(({ chart }) => chart.namespace),
];

const namespacesOf = (part: InstalledPart): readonly string[] => [
  ...(part.reserved ?? []),
  ...usedBy(part),
];

/** The namespaces in which Kubernetes and the core of this stack have objects. */
export const usedCoreNamespaces = (core: CoreSettings): readonly string[] => [
  ...installedParts({ ...core, features: [] }).flatMap(usedBy),
  ...(core.cluster.etcd.snapshots === undefined ? [] : [etcdBackupNamespace]),
];

/** The namespaces of a stack, each with the section that switches it on; undefined if every cluster has it. */
export const namespaceOwners = (
  settings: InstallationSettings,
): ReadonlyMap<string, string | undefined> =>
  new Map(
    installedParts(settings)
      // The first part with a namespace owns it.
      .toReversed()
      .flatMap((part) => namespacesOf(part).map((name) => [name, part.section] as const)),
  );

/** Every namespace that the core can create. */
export const coreNamespaces: readonly string[] = [
  ...[cluster, inferencePart({}), backupPart].flatMap(namespacesOf),
  ...Object.values(charts).map(({ namespace }) => namespace),
];
