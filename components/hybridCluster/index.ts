import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { resourceType } from "../../base/pulumi/resourceTypes";
import { planZones } from "../../config/model/dns/plan";
import { clusterMtu, type MtuChain } from "../../config/model/network/mtuChain";
import { placementOf } from "../../config/model/nodes/placement";
import { hasVendor } from "../../config/model/nodes/topology";
import { orRefuse, refuse } from "../../config/problems/refusal";
import { unjoinedNodes } from "../../config/run/restoreRun";
import type { Role, Settings, Site } from "../../config/sections/settings";
import { ClusterProvider } from "../shared/kubernetes/clusterProvider";
import { transformKubernetesResources } from "../shared/kubernetes/transformations";
import { compositionOf } from "../shared/run/composition";
import { loadPlatform } from "../shared/run/platform";
import type { ClusterNode } from "../talosNode";
import { reportPendingSchematics } from "../talosNode/machineConfig/pendingSchematics";
import { completeCluster, type CompletedCluster, type HybridClusterInputs } from "./arguments";
import { clusterAccess } from "./members/access";
import { type ClusterMembers, clusterMembers, type MembersWithWorkers } from "./members/members";
import { ClusterOutputs, outputsOf, type StackOutputs } from "./outputs";
import type { PersistentAuth } from "./persistentAuth";
import { policyInputs } from "./policyInputs";
import { type ClusterSecrets, secretsFrom } from "./secrets";
import { CertManager } from "./services/certManager";
import { featureCiliumValues } from "./services/ciliumValues";
import { ClusterNetwork } from "./services/clusterNetwork";
import { ClusterStorage } from "./services/clusterStorage";
import { gvisorRuntime } from "./services/gvisorRuntime";
import { HetznerAllowances } from "./services/hetznerAllowances";
import { sharedGateway } from "./services/sharedGateway";

// A component inherits only the transformations that exist at its creation, so the constructor is too late for an
// owner's component that contains the cluster. An ES module loads this file before it creates such a component.
transformKubernetesResources();

/** A node in the stack output `nodes`. */
export interface NodeSummary {
  readonly name: string;
  readonly site: Site;
  readonly role: Role;
  readonly address: pulumi.Output<string>;
}

/** The cluster: machines, Talos, and the network, storage and certificates in Kubernetes. */
export class HybridCluster extends pulumi.ComponentResource {
  /** In the order of the settings. */
  public readonly nodes: readonly NodeSummary[];
  /** URLs of the Kubernetes API, one for each control plane of the core site. */
  public readonly endpoints: pulumi.Output<readonly string[]>;
  /** One context for each control plane of the core site: a secret. */
  public readonly kubeconfig: pulumi.Output<string>;
  /** Endpoints are the addresses of all control planes: a secret. */
  public readonly talosconfig: pulumi.Output<string>;
  /** The packet sizes, from the underlay to a pod. */
  public readonly mtu: MtuChain;
  /** Provider for the Kubernetes API of this cluster. */
  public readonly kubernetes: k8s.Provider;
  /** Cilium and the Gateway API. */
  public readonly network: ClusterNetwork;
  /** cert-manager with its ClusterIssuers. */
  public readonly certManager: pulumi.Resource;
  /** Network, storage with its allowances, and cert-manager, which workloads depend on. */
  public readonly platform: readonly pulumi.Resource[];
  // Private, so that a cluster among the stack outputs does not export them.
  readonly #args: CompletedCluster;
  readonly #secrets: ClusterSecrets;
  readonly #members: MembersWithWorkers;

  /**
   * @param name the prefix of the names of its resources, except those of the nodes
   * @param inputs the settings, and the secrets that the stack's configuration lacks
   */
  public constructor(
    name: string,
    inputs: HybridClusterInputs,
    options?: pulumi.ComponentResourceOptions,
  ) {
    const args = orRefuse(() => completeCluster(name, inputs, options));
    super(
      resourceType.hybridCluster,
      name,
      policyInputs(args.settings, inputs.settings),
      args.opts,
    );
    const { settings, auth, upgrade } = args;
    this.#args = args;
    this.#secrets = inputs.secrets ?? {};

    // The machines, and Talos on them.
    this.mtu = clusterMtu(settings.sites);
    const members = clusterMembers(name, { settings, auth, upgrade, mtu: this.mtu }, this);
    this.#members = members;
    this.nodes = members.nodes.map(summaryOf);
    args.backupFolder?.markAfter(members.bootstrap, auth.seed);

    // The access to both APIs.
    const access = clusterAccess({ settings, auth, members, now: new Date() });
    this.endpoints = access.endpoints;
    this.kubeconfig = access.kubeconfig;
    this.talosconfig = access.talosconfig;
    if (upgrade === undefined) reportPendingSchematics(settings, access.providerKubeconfig);
    this.kubernetes = createProvider(name, settings, access.providerKubeconfig, {
      parent: this,
      dependsOn: [members.bootstrap],
    });

    // The platform in Kubernetes.
    const inCluster = { parent: this, provider: this.kubernetes };
    const configurations = joinedConfigurations(members.nodes);
    this.network = createNetwork(name, args, this.mtu, members, inCluster);
    if (inputs.hasGateway !== false) sharedGateway(`${name}-network`, { cluster: this });
    const { podNetwork } = this.network;
    const { policies = [], quotas = [] } = hasVendor(settings, "hetzner")
      ? new HetznerAllowances(
          `${name}-allowances`,
          { settings, dependsOn: configurations },
          inCluster,
        )
      : {};
    const storage = new ClusterStorage(
      `${name}-storage`,
      { settings, hcloudToken: args.hcloudCsiToken, dependsOn: [...podNetwork, ...policies] },
      inCluster,
    );
    this.certManager = createCertManager(name, settings, podNetwork, inCluster);
    const runtimes = createRuntimes(name, settings, { ...inCluster, dependsOn: configurations });
    this.platform = [...podNetwork, storage, ...quotas, this.certManager, ...runtimes];

    const composition = compositionOf(settings);
    if (settings.features) composition.prerequisites = () => loadPlatform().prerequisites(this);
    if (composition.written) new ClusterOutputs(`${name}-outputs`, this);
    this.registerOutputs({ mtu: this.mtu });
  }

  /** The settings with all defaults. */
  public get settings(): Settings {
    return this.#args.settings;
  }

  /** The outputs of the cluster, and of the components that it has so far. `export = cluster.outputs` makes them those of the stack. */
  public get outputs(): StackOutputs {
    return outputsOf(this, this.#args.fixedSettings.catch(refuse));
  }

  /** The keys and passwords that outlive the cluster. */
  public get auth(): PersistentAuth {
    return this.#args.auth;
  }

  /** The image for `talosctl upgrade`, by the name of its node. */
  public get installers(): Readonly<Record<string, string>> {
    return Object.fromEntries(this.#members.nodes.map((node) => [node.hostname, node.installer]));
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

function summaryOf({ hostname, site, role, address }: ClusterNode): NodeSummary {
  return { name: hostname, site, role, address };
}

/** The machine configurations of the nodes. A restore does not wait for a node that has not joined. */
function joinedConfigurations(nodes: readonly ClusterNode[]): pulumi.Resource[] {
  return nodes
    .filter(({ hostname }) => !unjoinedNodes().includes(hostname))
    .map(({ configuration }) => configuration);
}

function createProvider(
  name: string,
  { cluster }: Settings,
  kubeconfig: pulumi.Output<string>,
  opts: pulumi.ResourceOptions,
): ClusterProvider {
  return new ClusterProvider(
    name,
    {
      kubeconfig,
      // Without it, a changed kubeconfig replaces the provider and all its resources.
      clusterIdentifier: cluster.name,
      enableServerSideApply: true,
      // An interrupted run may have created objects that the state lacks. The program names all its
      // objects, so it can adopt them. `guardDeletions` refuses the renames that this would let through.
      upsertExistingObjects: true,
      // Takes fields from other managers, such as those of changes by hand.
      enablePatchForce: true,
    },
    opts,
  );
}

function createNetwork(
  name: string,
  { settings, gatewayApiChart }: CompletedCluster,
  mtu: MtuChain,
  { nodes, controlPlanes }: ClusterMembers,
  opts: pulumi.ComponentResourceOptions,
): ClusterNetwork {
  return new ClusterNetwork(
    `${name}-network`,
    {
      mtu,
      gatewayApiChart,
      placement: placementOf(settings),
      gateway: settings.gateway,
      hasOwnMachines: hasVendor(settings, "nobody"),
      overrides: settings.helmValues["cilium"],
      featureValues: featureCiliumValues(settings),
      controlPlanes: joinedConfigurations(controlPlanes),
      // Cilium runs on all nodes, so its update must not coincide with a restart of a node.
      dependsOn: joinedConfigurations(nodes),
    },
    opts,
  );
}

function createCertManager(
  name: string,
  settings: Settings,
  podNetwork: readonly pulumi.Resource[],
  opts: pulumi.ComponentResourceOptions,
): CertManager {
  const { certificates, dns } = settings;
  return new CertManager(
    `${name}-certificates`,
    {
      email: certificates.email,
      acme: certificates.acme,
      dnsProvider: dns.provider,
      dnsZones: planZones(dns).map((zone) => zone.name),
      placement: placementOf(settings),
      dependsOn: podNetwork,
    },
    opts,
  );
}

/** Creates the RuntimeClass of gVisor, if a node has that extension. */
function createRuntimes(
  name: string,
  settings: Settings,
  opts: pulumi.CustomResourceOptions,
): readonly pulumi.Resource[] {
  const gvisor = gvisorRuntime(settings);
  return gvisor ? [new k8s.node.v1.RuntimeClass(`${name}-gvisor`, gvisor, opts)] : [];
}
