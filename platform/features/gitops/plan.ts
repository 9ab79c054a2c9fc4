import { savedByServer } from "../../backups/model/savedByServer";
import { posix } from "node:path";
import { authorityOf, clusterIssuerName } from "../../../config/names/clusterIssuer";
import { keepAnnotation, type Plan } from "../../../config/model/plans/plan";
import { kubernetesObject, type PlannedObject } from "../../../base/kubernetes/object";
import { rootsFor } from "../../../config/model/cluster/hostnames";
import { managedZones } from "../../../config/model/dns/managedZones";
import type { CoreSettings } from "../../../config/sections/settings";
import { onAnyDisk } from "../../../config/model/storage/machineShares";
import { sharedClaimName, sharedVolumeSpec } from "../../../config/model/storage/sharedVolume";
import { onSite } from "../../../config/names/siteLabel";
import { placementOf } from "../../../config/model/nodes/placement";
import { flux, tags } from "./chart";
import { guard, guardName } from "./guard";
import { isSsh, repositoryUrl } from "./repository";
import type { Gitops } from "./schema";

const { namespace } = flux;
/** The name of the GitRepository, the Kustomization, and the ConfigMap with the variables. */
const name = "hybrid";
/** The Secret with the token or the deploy key. */
export const credentials = { name: "hybrid-git", namespace } as const;
const skipAwait = { "pulumi.com/skipAwait": "true" } as const;

const fluxValues = (onCore: { readonly nodeSelector: Readonly<Record<string, string>> }) => ({
  // Deleting the CRDs would delete the Kustomizations of the repository, which would prune their workloads.
  crds: { annotations: { "helm.sh/resource-policy": "keep" } },
  // With the aggregation, the role `edit` in one namespace could make Flux write to all others.
  rbac: { roleRef: { name: guardName }, createAggregation: false },
  cli: onCore,
  sourceController: { ...onCore, tag: tags.sourceController },
  kustomizeController: {
    ...onCore,
    tag: tags.kustomizeController,
    container: { additionalArgs: ["--feature-gates=StrictPostBuildSubstitutions=true"] },
  },
  helmController: { ...onCore, tag: tags.helmController },
  notificationController: { ...onCore, tag: tags.notificationController },
  imageReflectionController: { ...onCore, create: false },
  imageAutomationController: { ...onCore, create: false },
  sourceWatcher: onCore,
});

/** The class has no provisioner, so each claim needs a volume in advance. Each volume is the whole share. */
function sharedVolumes(count: number, core: CoreSettings): readonly PlannedObject[] {
  if (core.sharedStorage === undefined) return [];
  const sharedStorage = onAnyDisk(core.sharedStorage);
  const exportName = sharedClaimName(sharedStorage);
  return Array.from({ length: count }, (_, index) =>
    kubernetesObject({
      apiVersion: "v1",
      kind: "PersistentVolume",
      metadata: {
        name: `gitops-${exportName}-${String(index + 1)}`,
        annotations: { ...keepAnnotation, ...skipAwait },
      },
      spec: {
        ...sharedVolumeSpec(sharedStorage),
        // A claim binds only to a volume that has its access modes and its size.
        accessModes: ["ReadWriteMany", "ReadOnlyMany", "ReadWriteOnce"],
        capacity: { storage: "1Pi" },
      },
    }),
  );
}

export function planGitops(own: Gitops, core: CoreSettings): Plan {
  const placement = placementOf(core);
  const { branch, site = placement.bulkSite, username, domain = managedZones(core.dns)[0] } = own;
  const url = repositoryUrl(own.url);
  if (url === undefined) throw new RangeError("hybrid:gitops.url: expected a checked URL");
  const path = `./${posix.relative("/", posix.join("/", own.path))}`;
  const issuer = clusterIssuerName(authorityOf(core.certificates));
  const metadata = { name, namespace, annotations: skipAwait };
  const hasCredentials =
    isSsh(url) || username !== undefined || rootsFor(url.href, core) !== undefined;
  return {
    namespaces: [namespace],
    // Without the CRDs of the monitoring, a chart with a ServiceMonitor fails or leaves it out.
    follows: ["monitoring"],
    followsBulkSite: own.site === undefined,
    // Flux never runs without the guard, not even while it is switched on or off.
    prerequisites: [
      ...guard,
      ...sharedVolumes(own.sharedClaims, core),
      kubernetesObject({
        apiVersion: "v1",
        kind: "ConfigMap",
        metadata: { name, namespace, labels: { "reconcile.fluxcd.io/watch": "Enabled" } },
        data: { site, issuer, ...(domain !== undefined && { domain }) },
      }),
    ],
    releases: [{ chart: flux, values: fluxValues({ nodeSelector: onSite(placement.core) }) }],
    objects: [
      {
        apiVersion: "source.toolkit.fluxcd.io/v1",
        kind: "GitRepository",
        metadata,
        spec: {
          url: url.href,
          ref: { branch },
          interval: "1m",
          ...(hasCredentials && { secretRef: { name: credentials.name } }),
        },
      },
      {
        apiVersion: "kustomize.toolkit.fluxcd.io/v1",
        kind: "Kustomization",
        metadata,
        spec: {
          sourceRef: { kind: "GitRepository", name },
          path,
          interval: "10m",
          retryInterval: "1m",
          prune: true,
          deletionPolicy: "Orphan",
          postBuild: { substituteFrom: [{ kind: "ConfigMap", name }] },
        },
      },
    ],
    data: [{ name: "claims from Git", kind: "volume", backup: savedByServer(core, "<namespace>") }],
    summary: [`Flux applies ${path} of ${url.href}, branch ${branch}`],
    kept: "The workloads of the repository keep running, and no longer follow it.",
  };
}
