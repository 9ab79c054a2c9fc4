// @lazyImports
import * as pulumi from "@pulumi/pulumi";
import * as talos from "@pulumiverse/talos";
import { isOwnMachine, type MachineNode } from "../config/model/nodes/topology";
import { guarded, orRefuse } from "../config/problems/refusal";
import type {
  HomeNodeSettings,
  NodeSettings,
  Role,
  Site,
  VpsNodeSettings,
} from "../config/sections/settings";
import { checkedWorkerArgs, type Worker, workerOptions } from "./cluster/addedWorker";
import { rejectedRebootHook, talosWaitHooks } from "./machines/configurationErrors";
import { type HetznerMachineArgs, hetznerMachine } from "./machines/hetznerMachine";
import type { Machine, MachineOptions } from "./machines/machine";
import { ownMachine, ownMachineHooks } from "./machines/own/ownMachine";
import { type ProxmoxMachineArgs, proxmoxMachine } from "./machines/proxmoxMachine";
import { keepFixedSettings } from "./talos/fixedConfiguration";
import { endpointDocument } from "./talos/cluster";
import { serializeDocument } from "./talos/document";
import { configuredInstaller } from "./talos/installer";

interface CommonNodeArgs {
  /** The machine configuration that the provider generates from the machine secrets: a secret. */
  readonly machineConfiguration: pulumi.Output<string>;
  readonly clientConfiguration: pulumi.Output<talos.types.output.machine.ClientConfiguration>;
  /** Serialized patches of that configuration. Each is an element of its own, so a preview shows its changes. */
  readonly documents: readonly string[];
  /** Replacements of `documents` whose content is known only later. */
  readonly lateDocuments?: ReadonlyMap<string, Promise<string>>;
  /** Returns the patch with the node's address, which the provider may assign. */
  readonly addressDocument: (address: string) => string;
  /** API server that the node connects to first; default: the node's own address. */
  readonly firstApiServerAddress?: pulumi.Output<string>;
  /** Dependencies of the node's configuration, but not of its machine. */
  readonly configurationDependsOn?: readonly pulumi.Resource[];
  /** @deprecated Use `configurationDependsOn`. */
  readonly configureAfter?: readonly pulumi.Resource[];
  /** Dependencies of the node's machine. */
  readonly machineDependsOn?: readonly pulumi.Resource[];
  /** @deprecated Use `machineDependsOn`. */
  readonly machineAfter?: readonly pulumi.Resource[];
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

interface VpsNodeArgs extends CommonNodeArgs {
  readonly node: VpsNodeSettings;
  readonly site: "vps";
  readonly machine: HetznerMachineArgs;
}

interface HomeNodeArgs extends CommonNodeArgs {
  readonly node: HomeNodeSettings;
  readonly site: "home";
  readonly machine: ProxmoxMachineArgs;
}

export interface OwnMachineArgs extends CommonNodeArgs {
  readonly node: MachineNode;
  readonly site: "home";
  readonly machine?: undefined;
}

export type TalosNodeArgs = VpsNodeArgs | HomeNodeArgs;

export type WorkerArgs = Worker<TalosNodeArgs | OwnMachineArgs>;

type WithConfigurationInput<Args> = Args extends unknown
  ? Omit<Args, "machineConfiguration" | "clientConfiguration"> & {
      readonly machineConfiguration: pulumi.Input<string>;
      readonly clientConfiguration: pulumi.Input<talos.types.output.machine.ClientConfiguration>;
    }
  : never;

/**
 * Whether a node may reboot to apply a change of its configuration. A GPU may not work after a
 * reset, so a node with a GPU needs `gpu.allowReboot`.
 */
const mayReboot = (node: NodeSettings): boolean =>
  node.site === "vps" || node.gpu === undefined || node.gpu.allowReboot;

function createMachine(
  args: TalosNodeArgs | OwnMachineArgs,
  parent: pulumi.Resource,
  opts: MachineOptions,
): Machine {
  if (args.machine === undefined) return ownMachine(args.node, parent, opts);
  switch (args.site) {
    case "vps":
      return hetznerMachine(args.node, args.machine, parent, opts);
    case "home":
      return proxmoxMachine(args.node, args.machine, parent, opts);
  }
}

/** One machine that boots Talos and joins the cluster. */
export class TalosNode extends pulumi.ComponentResource {
  public readonly hostname: string;
  public readonly site: Site;
  public readonly role: Role;
  public readonly address: pulumi.Output<string>;
  public readonly machine: pulumi.CustomResource;
  /** The applied machine configuration. */
  public readonly configuration: talos.machine.ConfigurationApply;
  readonly #documents: readonly string[];

  public constructor(
    name: string,
    inputs: WithConfigurationInput<TalosNodeArgs | OwnMachineArgs> | WorkerArgs,
    options?: pulumi.ComponentResourceOptions,
  ) {
    const ownAddress = (): pulumi.Output<string> => machine.address;
    const [args, opts] =
      "cluster" in inputs
        ? [
            orRefuse(() => checkedWorkerArgs(inputs, ownAddress)),
            workerOptions(inputs.cluster, options),
          ]
        : [
            {
              ...inputs,
              machineConfiguration: pulumi.secret(inputs.machineConfiguration),
              clientConfiguration: pulumi.output(inputs.clientConfiguration),
            },
            options,
          ];
    const { node, clientConfiguration, machineConfiguration, documents, addressDocument } = args;
    const { machineDependsOn = [], configurationDependsOn = [] } = args;
    // oxlint-disable-next-line typescript/no-deprecated
    const { machineAfter = [], configureAfter = [] } = args;
    const { site, role } = node;
    super("hybrid:cluster:TalosNode", name, { site, role, hostname: node.name }, guarded(opts));

    const machine: Machine = createMachine(args, this, {
      dependsOn: [...machineDependsOn, ...machineAfter],
      ...(args.hooks && { hooks: args.hooks.machine }),
    });
    const own = isOwnMachine(node) ? ownMachineHooks(name, node, clientConfiguration) : undefined;
    const gate = args.hooks?.configuration;
    const target = { node, address: machine.address, clientConfiguration };
    this.configuration = new talos.machine.ConfigurationApply(
      name,
      {
        node: machine.address,
        endpoint: machine.address,
        clientConfiguration,
        machineConfigurationInput: machineConfiguration,
        configPatches: [
          ...documents.map((text) => args.lateDocuments?.get(text) ?? text),
          machine.address.apply(addressDocument),
          (args.firstApiServerAddress ?? machine.address).apply((address) =>
            serializeDocument(endpointDocument(address)),
          ),
        ],
        applyMode: mayReboot(node) ? "auto" : "no_reboot",
      },
      {
        parent: this,
        dependsOn: [machine.resource, ...configurationDependsOn, ...configureAfter],
        // A new machine starts in maintenance mode and needs its configuration, also at the old address.
        // The trigger covers machines that were lost outside Pulumi.
        replaceWith: [machine.resource],
        replacementTrigger: machine.identity,
        hooks: talosWaitHooks(name, "configuration", target, {
          ...gate,
          ...(own && {
            beforeCreate: [own.before, ...(gate?.beforeCreate ?? [])],
            afterCreate: [own.after, ...(gate?.afterCreate ?? [])],
          }),
          // Before the gate waits for the control planes.
          beforeUpdate: [
            keepFixedSettings(name, node.name, args.isUpgrade),
            ...(own ? [own.before] : []),
            ...(gate?.beforeUpdate ?? []),
          ],
          onError: [
            ...(gate?.onError ?? []),
            ...(mayReboot(node) ? [] : [rejectedRebootHook(name, machine.address)]),
          ],
        }),
      },
    );

    this.#documents = documents;
    this.hostname = node.name;
    this.site = site;
    this.role = role;
    this.address = machine.address;
    this.machine = machine.resource;
    const { address } = machine;
    const { isInStackFile } = args;
    this.registerOutputs({ site, role, hostname: node.name, address, isInStackFile });
  }

  /** The image for `talosctl upgrade`. */
  public get installer(): string {
    return configuredInstaller(this.#documents);
  }
}
