// @lazyImports
import * as pulumi from "@pulumi/pulumi";
import * as talos from "@pulumiverse/talos";
import { resourceType } from "../../base/pulumi/resourceTypes";
import { isOwnMachine, type MachineNode } from "../../config/model/nodes/topology";
import { guarded, orRefuse } from "../../config/problems/refusal";
import type {
  HomeNodeSettings,
  NodeSettings,
  Role,
  Site,
  VpsNodeSettings,
} from "../../config/sections/settings";
import { checkedWorkerArgs, schematicInputs, type Worker, workerOptions } from "./addedWorker";
import { reportPatchEdit } from "./gate/patchEdit";
import { endpointDocument } from "./machineConfig/cluster";
import { serializeDocument } from "./machineConfig/document";
import { keepFixedSettings } from "./machineConfig/fixedConfiguration";
import { configuredInstaller } from "./machineConfig/installer";
import { rejectedRebootHook, talosWaitHooks } from "./machines/configurationErrors";
import { type HetznerMachineArgs, hetznerMachine } from "./machines/hetznerMachine";
import type { Machine, MachineOptions } from "./machines/machine";
import { ownMachine, ownMachineHooks } from "./machines/own/ownMachine";
import { type ProxmoxMachineArgs, proxmoxMachine } from "./machines/proxmoxMachine";

/** What a node needs at each vendor. */
interface CommonNodeArgs {
  /** The machine configuration that the provider generates from the machine secrets: a secret. */
  readonly machineConfiguration: pulumi.Output<string>;
  /** The credentials for the node's Talos API. */
  readonly clientConfiguration: pulumi.Output<talos.types.output.machine.ClientConfiguration>;
  /** Serialized patches of that configuration. Each is an element of its own, so a preview shows its changes. */
  readonly documents: readonly string[];
  /** Those of `documents` that have an encrypted value. */
  readonly secretDocuments?: readonly string[];
  /** In place of `documents`, which depend on the deployed ones, if those are secret. */
  readonly finalDocuments?: Promise<readonly string[]>;
  /** Replacements of `documents` whose content is known only later. */
  readonly lateDocuments?: ReadonlyMap<string, Promise<string>>;
  /** Returns the patch with the node's address, which the provider may assign. */
  readonly addressDocument: (address: string) => string;
  /** API server that the node connects to first; default: the node's own address. */
  readonly firstApiServerAddress?: pulumi.Output<string>;
  /** Dependencies of the node's configuration, but not of its machine. */
  readonly configurationDependsOn?: readonly pulumi.Resource[];
  /** Dependencies of the node's machine. */
  readonly machineDependsOn?: readonly pulumi.Resource[];
  /** Whether `hybrid upgrade` runs the program. Only then may the versions of a running node change. */
  readonly isUpgrade?: boolean;
  /** Set for the nodes of `hybrid:nodes`. The state records it, also if the update fails. */
  readonly isInStackFile?: true;
  /** Hooks that gate the changes of a control plane. */
  readonly hooks?: {
    readonly machine: pulumi.ResourceHookBinding;
    readonly configuration: pulumi.ResourceHookBinding;
  };
}

/** A server at Hetzner. */
interface VpsNodeArgs extends CommonNodeArgs {
  readonly node: VpsNodeSettings;
  readonly site: "vps";
  readonly machine: HetznerMachineArgs;
}

/** A VM in Proxmox. */
interface HomeNodeArgs extends CommonNodeArgs {
  readonly node: HomeNodeSettings;
  readonly site: "home";
  readonly machine: ProxmoxMachineArgs;
}

/** An existing machine at home, which no vendor creates. */
interface OwnMachineArgs extends CommonNodeArgs {
  readonly node: MachineNode;
  readonly site: "home";
  readonly machine?: undefined;
}

/** What the resources of a node are created from. Its cluster computes it. */
export type NodeArgs = VpsNodeArgs | HomeNodeArgs | OwnMachineArgs;

/** The arguments of a worker that your code adds to a HybridCluster. */
export type WorkerArgs = Worker<NodeArgs>;

/** One machine that boots Talos and joins the cluster. HybridCluster creates one for each entry of `nodes`. */
export class ClusterNode extends pulumi.ComponentResource {
  /** The name of the node in Talos and in Kubernetes. */
  public readonly hostname: string;
  public readonly site: Site;
  public readonly role: Role;
  /** IPv4 address: public on a VPS, in the LAN at home. */
  public readonly address: pulumi.Output<string>;
  /** The server, the VM, or the resource that stands for an existing machine. */
  public readonly machine: pulumi.CustomResource;
  /** The applied machine configuration. */
  public readonly configuration: talos.machine.ConfigurationApply;
  readonly #documents: readonly string[];

  /** @param name the name of the component and of its machine configuration */
  public constructor(name: string, args: NodeArgs, opts?: pulumi.ComponentResourceOptions) {
    const { site, role, name: hostname } = args.node;
    super(
      resourceType.talosNode,
      name,
      { site, role, hostname, ...(args.isInStackFile ? {} : schematicInputs(args.node)) },
      guarded(opts),
    );

    const machine = createMachine(args, this);
    this.configuration = applyConfiguration(name, args, machine, this);

    this.#documents = args.documents;
    this.hostname = hostname;
    this.site = site;
    this.role = role;
    this.address = machine.address;
    this.machine = machine.resource;
    this.registerOutputs({
      site,
      role,
      hostname,
      address: machine.address,
      isInStackFile: args.isInStackFile,
    });
  }

  /** The image for `talosctl upgrade`. */
  public get installer(): string {
    return configuredInstaller(this.#documents);
  }
}

/** A worker that your code adds to a HybridCluster. */
export class TalosNode extends ClusterNode {
  /** @param name the name of the component and of its machine configuration */
  public constructor(name: string, args: WorkerArgs, opts?: pulumi.ComponentResourceOptions) {
    // The hooks of a worker read its address when they run.
    const nodeArgs = orRefuse(() => checkedWorkerArgs(args, () => this.address));
    super(name, nodeArgs, workerOptions(args.cluster, opts));
  }
}

/** Creates the server or VM, which boots into maintenance mode. */
function createMachine(args: NodeArgs, parent: pulumi.Resource): Machine {
  const { machineDependsOn = [], hooks } = args;
  const opts: MachineOptions = {
    dependsOn: [...machineDependsOn],
    ...(hooks && { hooks: hooks.machine }),
  };
  if (args.machine === undefined) return ownMachine(args.node, parent, opts);
  switch (args.site) {
    case "vps":
      return hetznerMachine(args.node, args.machine, parent, opts);
    case "home":
      return proxmoxMachine(args.node, args.machine, parent, opts);
  }
}

/** Sends the machine configuration to the node, which then joins the cluster. */
function applyConfiguration(
  name: string,
  args: NodeArgs,
  machine: Machine,
  parent: pulumi.Resource,
): talos.machine.ConfigurationApply {
  const { configurationDependsOn = [] } = args;
  return new talos.machine.ConfigurationApply(
    name,
    {
      node: machine.address,
      endpoint: machine.address,
      clientConfiguration: args.clientConfiguration,
      machineConfigurationInput: args.machineConfiguration,
      configPatches: configPatches(args, machine.address),
      applyMode: mayReboot(args.node) ? "auto" : "no_reboot",
    },
    {
      parent,
      dependsOn: [machine.resource, ...configurationDependsOn],
      // A new machine starts in maintenance mode and needs its configuration, also at the old address.
      // The trigger covers machines that were lost outside Pulumi.
      replaceWith: [machine.resource],
      replacementTrigger: machine.identity,
      hooks: configurationHooks(name, args, machine.address),
    },
  );
}

/** The patches with an address are separate, so that a preview shows the others while the address is unknown. */
function configPatches(
  args: NodeArgs,
  address: pulumi.Output<string>,
): pulumi.Input<pulumi.Input<string>[]> {
  const { secretDocuments = [], lateDocuments, addressDocument } = args;
  const apiServerAddress = args.firstApiServerAddress ?? address;
  const patchOf = (document: string): pulumi.Input<string> =>
    secretDocuments.includes(document)
      ? pulumi.secret(document)
      : (lateDocuments?.get(document) ?? document);
  const patchesOf = (documents: readonly string[]): pulumi.Input<string>[] => [
    ...documents.map(patchOf),
    address.apply(addressDocument),
    apiServerAddress.apply((apiServer) => serializeDocument(endpointDocument(apiServer))),
  ];
  return args.finalDocuments?.then(patchesOf) ?? patchesOf(args.documents);
}

/** The node's own checks come first, so that a refused change does not wait for the gate. */
function configurationHooks(
  name: string,
  { node, clientConfiguration, hooks, isUpgrade }: NodeArgs,
  address: pulumi.Output<string>,
): pulumi.ResourceHookBinding {
  const gate = hooks?.configuration ?? {};
  const installation = isOwnMachine(node)
    ? ownMachineHooks(name, node, clientConfiguration)
    : undefined;
  const beforeInstallation = installation ? [installation.before] : [];
  const afterInstallation = installation ? [installation.after] : [];
  const fixedSettings = keepFixedSettings(name, node.name, isUpgrade, reportPatchEdit);
  const rejectedReboot = mayReboot(node) ? [] : [rejectedRebootHook(name, address)];
  return talosWaitHooks(
    name,
    "configuration",
    { node, address, clientConfiguration },
    {
      ...gate,
      beforeCreate: [...beforeInstallation, ...(gate.beforeCreate ?? [])],
      afterCreate: [...afterInstallation, ...(gate.afterCreate ?? [])],
      beforeUpdate: [fixedSettings, ...beforeInstallation, ...(gate.beforeUpdate ?? [])],
      onError: [...(gate.onError ?? []), ...rejectedReboot],
    },
  );
}

/**
 * Whether a node may reboot to apply a change of its configuration. A GPU may not work after a
 * reset, so a node with a GPU needs `gpu.allowReboot`.
 */
function mayReboot(node: NodeSettings): boolean {
  return node.site === "vps" || node.gpu === undefined || node.gpu.allowReboot;
}
