import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { unjoinedNodes } from "../config/base/pulumi/restoreRun";
import { eachPort } from "../config/model/apps/ports";
import { hasVendor } from "../config/model/nodes/topology";
import { orRefuse } from "../config/problems/refusal";
import type { Role, Settings, Site } from "../config/sections/settings";
import { isValidated } from "../config/settingsInCode";
import { namespace } from "../config/file/stackKeys";
import { clusterAccess } from "./members/access";
import {
  type ClusterSecrets,
  completeCluster,
  type HybridClusterArgs,
  type HybridClusterInputs,
  secretsFrom,
} from "./cluster/defaults";
import { clusterMembers, type MembersWithWorkers } from "./members/members";
import { planZones } from "../config/model/dns/plan";
import { clusterMtu, type MtuChain } from "../config/model/network/mtuChain";
import { placementOf } from "../config/model/nodes/placement";
import { guardDeletions } from "./deletions/guard";
import { ClusterProvider } from "./kubernetes/clusterProvider";
import { transformKubernetesResources } from "./kubernetes/transformations";
import { requireCheckpoints } from "./run/checkpoints";
import { warnOfOldEngine } from "./run/oldEngine";
import { PersistentAuth } from "./cluster/persistentAuth";
import { CertManager } from "./platform/certManager";
import { featureCiliumValues } from "./platform/ciliumValues";
import { ClusterNetwork } from "./platform/clusterNetwork";
import { ClusterStorage } from "./platform/clusterStorage";
import { gvisorRuntime } from "./platform/gvisorRuntime";
import { sharedGateway } from "./platform/sharedGateway";
import { publishedPorts } from "./gateway/publishedPorts";
import { reportPendingSchematics } from "./talos/pendingSchematics";

// A component inherits only the transformations that exist at its creation. One of the owner's components may
// contain the cluster.
transformKubernetesResources();

export type { HybridClusterArgs };

/** A node in the stack output `nodes`. */
export interface NodeSummary {
  readonly name: string;
  readonly site: Site;
  readonly role: Role;
  readonly address: pulumi.Output<string>;
}

/** @deprecated Use `NodeSummary`. */
export type NodeRow = NodeSummary;

/** The sections from which the policy pack takes the settings of its rules, if no stack file has them. */
function shapeOf(settings: Settings): object {
  const { nodes, network, gateway, vault, certificates } = settings;
  return {
    nodes,
    network: { ...network, publishedPorts: publishedPorts(settings).flatMap(eachPort) },
    gateway,
    vault: { refresh: vault.refresh },
    certificates: { acme: { directory: certificates.acme?.directory } },
  };
}

/** The cluster: machines, Talos, and the network, storage and certificates in Kubernetes. */
export class HybridCluster extends pulumi.ComponentResource {
  public readonly nodes: readonly NodeSummary[];
  /** URLs of the Kubernetes API, one for each control plane of the core site. */
  public readonly endpoints: pulumi.Output<readonly string[]>;
  /** One context for each control plane of the core site: a secret. */
  public readonly kubeconfig: pulumi.Output<string>;
  /** Endpoints are the addresses of all control planes: a secret. */
  public readonly talosconfig: pulumi.Output<string>;
  public readonly mtu: MtuChain;
  /** Provider for the Kubernetes API of this cluster. */
  public readonly kubernetes: k8s.Provider;
  public readonly network: ClusterNetwork;
  /** Network, storage and cert-manager, which workloads depend on. */
  public readonly platform: readonly pulumi.Resource[];
  // Private, so that a cluster among the stack outputs does not export them.
  readonly #args: HybridClusterArgs;
  readonly #secrets: ClusterSecrets;
  readonly #members: MembersWithWorkers;

  public constructor(
    name: string,
    inputs: HybridClusterInputs,
    options?: pulumi.ComponentResourceOptions,
  ) {
    orRefuse(requireCheckpoints);
    // An inline program of the Automation API imports this file before its stack exists.
    transformKubernetesResources();
    guardDeletions();
    warnOfOldEngine();
    const { args, opts } = orRefuse(() => completeCluster(name, inputs, options));
    const { settings, auth, hcloudCsiToken, gatewayApiChart } = args;
    const { hasGateway = true, now = new Date(), upgrade } = args;
    const { cluster } = settings;
    // The policy pack compares the firewall with these.
    const { adminCidrs } = settings.network;
    const isInStackFile =
      isValidated(inputs.settings) && new pulumi.Config(namespace).get("nodes") !== undefined;
    const shape = isInStackFile ? {} : { shape: shapeOf(settings) };
    super("hybrid:cluster:HybridCluster", name, { cluster, adminCidrs, ...shape }, opts);
    this.#args = args;
    this.#secrets = inputs.secrets ?? {};

    this.mtu = clusterMtu(settings.sites);
    const members = clusterMembers(name, { settings, auth, upgrade, mtu: this.mtu }, this);
    this.#members = members;
    this.nodes = members.nodes.map(({ hostname, site, role, address }) => ({
      name: hostname,
      site,
      role,
      address,
    }));
    const access = clusterAccess({ settings, auth, members, now });
    if (upgrade === undefined) reportPendingSchematics(settings, access.providerKubeconfig);

    const placement = placementOf(settings);
    const configured = members.nodes
      .filter(({ hostname }) => !unjoinedNodes().includes(hostname))
      .map(({ configuration }) => configuration);
    const kubernetes = new ClusterProvider(
      name,
      {
        kubeconfig: access.providerKubeconfig,
        // Without it, a changed kubeconfig replaces the provider and all its resources.
        clusterIdentifier: cluster.name,
        enableServerSideApply: true,
        // An interrupted run may have created objects that the state lacks. The program names all its
        // objects, so it can adopt them. `guardDeletions` refuses the renames that this would let through.
        upsertExistingObjects: true,
        // Takes fields from the managers of earlier releases and of changes by hand.
        enablePatchForce: true,
      },
      { parent: this, dependsOn: [members.bootstrap] },
    );
    this.kubernetes = kubernetes;
    const inCluster = { parent: this, provider: kubernetes };
    this.network = new ClusterNetwork(
      `${name}-network`,
      {
        mtu: this.mtu,
        gatewayApiChart,
        placement,
        gateway: settings.gateway,
        hasOwnMachines: hasVendor(settings, "nobody"),
        overrides: settings.helmValues["cilium"],
        featureValues: featureCiliumValues(settings),
        // Cilium runs on all nodes, so its update must not coincide with a restart of a node.
        dependsOn: configured,
      },
      inCluster,
    );
    if (hasGateway) {
      sharedGateway(`${name}-network`, { settings, network: this.network, nodes: this.nodes });
    }
    const { podNetwork } = this.network;
    const storage = new ClusterStorage(
      `${name}-storage`,
      { settings, hcloudToken: hcloudCsiToken, dependsOn: podNetwork },
      inCluster,
    );
    const certificates = new CertManager(
      `${name}-certificates`,
      {
        email: settings.certificates.email,
        acme: settings.certificates.acme,
        dnsProvider: settings.dns.provider,
        dnsZones: planZones(settings.dns).map((zone) => zone.name),
        placement,
        dependsOn: podNetwork,
      },
      inCluster,
    );
    const gvisor = gvisorRuntime(settings);
    const runtimes = gvisor
      ? [
          new k8s.node.v1.RuntimeClass(`${name}-gvisor`, gvisor, {
            ...inCluster,
            dependsOn: configured,
          }),
        ]
      : [];
    this.platform = [...podNetwork, storage, certificates, ...runtimes];

    this.endpoints = access.endpoints;
    this.kubeconfig = access.kubeconfig;
    this.talosconfig = access.talosconfig;
    this.registerOutputs({ mtu: this.mtu });
  }

  /** The settings with all defaults. */
  public get settings(): Settings {
    return this.#args.settings;
  }

  /** The keys and passwords that outlive the cluster. */
  public get auth(): PersistentAuth {
    const { auth } = this.#args;
    if (auth instanceof PersistentAuth) return auth;
    throw new pulumi.RunError(
      "auth: expected a PersistentAuth, got a part of one. Fix: pass the whole one to HybridCluster",
    );
  }

  /** The image for `talosctl upgrade`, by the name of its node. */
  public get installers(): Readonly<Record<string, string>> {
    return Object.fromEntries(this.#members.nodes.map((one) => [one.hostname, one.installer]));
  }

  /** Secrets of the arguments, or else of the stack's configuration. @throws ConfigError if one is missing */
  public secrets<Key extends keyof ClusterSecrets>(
    keys: readonly Key[],
  ): Readonly<Record<Key, pulumi.Output<string>>> {
    return secretsFrom(this.#secrets, keys);
  }

  /** The arguments of a TalosNode for a worker that is not in the settings. */
  public get workerArgs(): MembersWithWorkers["workerArgs"] {
    return this.#members.workerArgs;
  }
}
