import { kubernetesObject, type PlannedObject } from "../../../base/kubernetes/object";
import { rootsFor } from "../../../config/model/cluster/hostnames";
import type { CoreSettings } from "../../../config/sections/settings";
import { tenantAccount } from "../gitops/requests";
import { isSsh, repositoryUrl } from "../gitops/repository";
import { inNamespace, managedLabel, type Tenant } from "./requests";

/*
 * A tenant's repository. The tenant can only read Flux's kinds: with its own Kustomization, it could name the
 * owner's source, or leave out the ServiceAccount and apply as Flux.
 */

const ignored = [
  // In such a file, a URL makes Flux fetch from the LAN, or the owner's repository from its own cache.
  // `--no-remote-bases` does not stop that. Without the file, Flux applies the plain manifests.
  "kustomization.yaml",
  "kustomization.yml",
  "Kustomization",
  // This list replaces Flux's own, which has the files of CI. They are no manifests, and would fail every build.
  ".*",
];

export const urlOf = ({ git }: Tenant): URL | undefined => git && repositoryUrl(git.url);

/** Whether the Secret of `component.ts` exists: with a deploy key, or with the roots of the owner's authority. */
const hasSecret = (url: URL, core: CoreSettings): boolean =>
  isSsh(url) || rootsFor(url.href, core) !== undefined;

export function repositoryOf(tenant: Tenant, core: CoreSettings): readonly PlannedObject[] {
  const { git, namespace } = tenant;
  const url = urlOf(tenant);
  if (git === undefined || url === undefined) return [];
  const metadata = {
    ...inNamespace(tenant, "git"),
    annotations: { "pulumi.com/skipAwait": "true" },
  };
  const { name } = metadata;
  return [
    kubernetesObject({
      apiVersion: "v1",
      kind: "ServiceAccount",
      metadata: { name: tenantAccount, namespace, labels: { [managedLabel]: "true" } },
    }),
    {
      apiVersion: "source.toolkit.fluxcd.io/v1",
      kind: "GitRepository",
      metadata,
      spec: {
        url: url.href,
        ref: { branch: git.branch },
        interval: "1m",
        ignore: ignored.map((pattern) => `${pattern}\n`).join(""),
        ...(hasSecret(url, core) && { secretRef: { name } }),
      },
    },
    {
      apiVersion: "kustomize.toolkit.fluxcd.io/v1",
      kind: "Kustomization",
      metadata,
      spec: {
        sourceRef: { kind: "GitRepository", name },
        path: git.path,
        serviceAccountName: tenantAccount,
        targetNamespace: namespace,
        interval: "10m",
        retryInterval: "1m",
        prune: true,
        deletionPolicy: "Orphan",
      },
    },
  ];
}
