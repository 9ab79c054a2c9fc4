import { type Json, mergeJson, objectAt, valueAt } from "../../../base/json";
import { changesOnlyNodes } from "../../../config/run/repairRun";
import type { NodeSettings, Settings } from "../../../config/sections/settings";
import { runsWorkloads } from "../../../config/model/nodes/topology";
import { limitedClassesOf } from "../../../config/model/storage/allowances";
import { limitedClaimsPlugin } from "../../../config/model/storage/allowanceAdmission";
import { apiUrl } from "../../shared/certificates/kubeconfig";
import { kubePrismPort } from "./machine";

/** The fields below `cluster` of the v1alpha1 document that this program sets. */
export interface ClusterPatch {
  readonly cluster: {
    readonly network: {
      readonly cni: { readonly name: "none" };
      readonly podSubnets: readonly [string];
      readonly serviceSubnets: readonly [string];
    };
    readonly discovery: {
      readonly enabled: true;
      readonly registries: {
        readonly kubernetes: { readonly disabled: true };
        readonly service?: { readonly endpoint: string };
      };
    };
    readonly proxy?: { readonly disabled: true };
    readonly allowSchedulingOnControlPlanes?: boolean;
    readonly apiServer?: {
      readonly extraArgs: Readonly<
        Record<"service-account-issuer" | "api-audiences" | "enable-aggregator-routing", string>
      >;
      readonly admissionControl?: readonly ReturnType<typeof limitedClaimsPlugin>[];
    };
    readonly etcd?: {
      readonly extraArgs: Readonly<Record<"heartbeat-interval" | "election-timeout", string>>;
    };
  };
}

/** URL of KubePrism, the load balancer for the API servers that runs on each node. */
export const kubePrismUrl = `https://localhost:${kubePrismPort}`;

/** Patch with the API server that a node connects to first. */
export interface EndpointDocument {
  readonly cluster: { readonly controlPlane: { readonly endpoint: string } };
}

/** The first control plane at this site, which a worker reaches without the other site; else the first one. */
export function nearestControlPlane<N extends Pick<NodeSettings, "site">>(
  controlPlanes: readonly [N, ...N[]],
  site: NodeSettings["site"],
): N {
  return controlPlanes.find((controlPlane) => controlPlane.site === site) ?? controlPlanes[0];
}

/**
 * The address through which a control plane joins etcd without the discovery service: that of the previous control
 * plane, and for the first one that of the last. In this ring, all join whichever one is bootstrapped. Undefined if a
 * control plane is a VPS, because etcd then needs KubeSpan, which needs the service.
 */
export function joinAddress(nodes: readonly NodeSettings[], name: string): string | undefined {
  const controlPlanes = nodes.filter(({ role }) => role === "controlplane");
  if (!controlPlanes.every((node) => node.site === "home")) return undefined;
  return controlPlanes.at(controlPlanes.findIndex((node) => node.name === name) - 1)?.address;
}

/**
 * Sets the cluster endpoint to the address of an API server. The endpoint is an upstream of KubePrism,
 * so with its own URL KubePrism would forward connections to itself.
 */
export function endpointDocument(address: string): EndpointDocument {
  return { cluster: { controlPlane: { endpoint: apiUrl({ address }) } } };
}

/** Cluster network and discovery of each node, and the Kubernetes components of a control plane. */
export function clusterPatch(
  settings: Pick<Settings, "cluster" | "network" | "nodes" | "helmValues" | "hetznerVolumes">,
  node: NodeSettings,
): ClusterPatch {
  const { cluster, network } = settings;
  const hetznerClasses = limitedClassesOf(settings);
  const { heartbeatMilliseconds, electionMilliseconds } = cluster.etcd;
  const { discoveryEndpoint: endpoint } = cluster;
  return {
    cluster: {
      network: {
        // The program installs Cilium, which also replaces kube-proxy.
        cni: { name: "none" },
        podSubnets: [network.podCidr],
        serviceSubnets: [network.serviceCidr],
      },
      // The Kubernetes registry does not work with the node authorizer, and causes loops with KubeSpan.
      discovery: {
        enabled: true,
        registries: {
          kubernetes: { disabled: true },
          ...(endpoint !== undefined && { service: { endpoint } }),
        },
      },
      ...(node.role === "controlplane" && {
        proxy: { disabled: true },
        allowSchedulingOnControlPlanes: runsWorkloads(node),
        // The default of both is the cluster endpoint, which differs between the nodes. Tokens are valid
        // for one issuer and audience, so both must be the same everywhere and never change.
        apiServer: {
          extraArgs: {
            "service-account-issuer": kubePrismUrl,
            "api-audiences": kubePrismUrl,
            // Calls webhooks at pod addresses. On a new Talos node, Cilium may not translate ClusterIPs
            // for host processes until its agent restarts (cilium#48420).
            "enable-aggregator-routing": "true",
          },
          // Talos merges this list by name, so its own entry for Pod Security stays.
          ...(hetznerClasses.length > 0 && {
            admissionControl: [limitedClaimsPlugin(hetznerClasses)],
          }),
        },
        etcd: {
          extraArgs: {
            "heartbeat-interval": String(heartbeatMilliseconds),
            "election-timeout": String(electionMilliseconds),
          },
        },
      }),
    },
  };
}

/** A run that deploys no quota must not let the API server demand one for further classes. */
export function withDeployedAdmission(
  documents: readonly object[],
  deployedPatches: () => readonly Json[],
): readonly object[] {
  if (!changesOnlyNodes()) return documents;
  // The program's own patch is the first.
  const ownPatch = (patches: readonly Json[]): Json | undefined =>
    patches.find((patch) => valueAt(patch, "cluster", "apiServer") !== undefined);
  const own = ownPatch(documents as readonly Json[]);
  const deployed = own && ownPatch(deployedPatches());
  if (!own || !deployed) return documents;
  const admissionControl = valueAt(deployed, "cluster", "apiServer", "admissionControl") ?? null;
  const kept = objectAt(mergeJson(own, { cluster: { apiServer: { admissionControl } } }));
  return documents.map((document) => (document === own ? kept : document));
}
