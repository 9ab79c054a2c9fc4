import * as pulumi from "@pulumi/pulumi";
import type { Settings } from "../../../config/sections/settings";
import { topologyOf } from "../../../config/model/nodes/topology";
import { programCredentials } from "../../shared/certificates/credentials";
import { administratorFiles, apiEndpointNodes } from "../../shared/certificates/administratorFiles";
import type { ClusterMembers } from "./members";
import { apiUrl, kubeconfig } from "../../shared/certificates/kubeconfig";
import type { PersistentAuth } from "../persistentAuth";
import type { ClusterNode } from "../../talosNode";
import { removeKubeconfigsAtExit } from "../../shared/kubernetes/leftKubeconfigs";

export interface ClusterAccessArgs {
  readonly settings: Settings;
  readonly auth: Pick<PersistentAuth, "machineSecrets">;
  readonly members: ClusterMembers;
  /** Time of the deployment; selects the validity period of the administrator's certificates. */
  readonly now: Date;
}

export interface ClusterAccess {
  /** URL of the Kubernetes API on each control plane of the core site. */
  readonly endpoints: pulumi.Output<readonly string[]>;
  /** For administrators: a secret. */
  readonly kubeconfig: pulumi.Output<string>;
  /** For administrators: a secret. */
  readonly talosconfig: pulumi.Output<string>;
  /** For the program's Kubernetes provider: a secret, unknown until the cluster is bootstrapped. */
  readonly providerKubeconfig: pulumi.Output<string>;
}

const nodeAddresses = (nodes: readonly ClusterNode[]) =>
  pulumi.all(
    nodes.map(({ hostname, site, role, address }) =>
      pulumi.output({ name: hostname, site, role, address }),
    ),
  );

/** Creates the client configurations of both APIs, with certificates signed by the machine secrets. */
export function clusterAccess({ settings, auth, members, now }: ClusterAccessArgs): ClusterAccess {
  const { cluster } = settings;
  const { nodes, controlPlanes, bootstrap } = members;
  // Only these: the provider must not wait for the address of another node.
  const { api } = topologyOf({ cluster, nodes: controlPlanes });
  const endpoints = nodeAddresses(api).apply((addresses) => apiEndpointNodes(cluster, addresses));
  const authorities = pulumi.secret(auth.machineSecrets).apply(({ certs }) => certs);
  removeKubeconfigsAtExit(authorities.apply((certs) => certs.k8s.cert));
  const files = pulumi
    .all([nodeAddresses(nodes), authorities])
    .apply(([addresses, certs]) => administratorFiles(cluster, addresses, certs, now));

  return {
    endpoints: endpoints.apply((addresses) => addresses.map(apiUrl)),
    kubeconfig: files.kubeconfig,
    talosconfig: files.talosconfig,
    providerKubeconfig: pulumi
      // `bootstrap.id` keeps the kubeconfig unknown: with a known one, the provider connects during a preview.
      .all([endpoints, authorities, bootstrap.id])
      .apply(async ([addresses, certs]) =>
        kubeconfig(cluster.name, addresses, await programCredentials("kubernetes", certs)),
      ),
  };
}
