import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { kubePrismUrl } from "../../components/talosNode/machineConfig/cluster";
import { serializeDocument } from "../../components/talosNode/machineConfig/document";
import {
  addressDocument,
  machineDocuments,
} from "../../components/talosNode/machineConfig/machineDocuments";
import { mtuChain } from "../../config/model/network/mtuChain";
import { systemDiskGiB } from "../../config/model/storage/systemDisk";
import type { NodeSettings } from "../../config/sections/settings";
import type { Machine, MachineVendor, Packet } from "../../simulation/machine";
import {
  newMachineSecrets,
  secretsYaml,
} from "../../simulation/plugins/providers/talos/machineSecrets";
import { type Properties, revealAll } from "../../simulation/plugins/values";
import { Store } from "../../simulation/store";
import type { ClientConfiguration, Target } from "../../simulation/talos/connection";
import { type ApplyMode, MachineApi } from "../../simulation/talos/machineApi";
import { bootOf, recordsOf } from "../../simulation/talos/records";
import { generateConfiguration, patchConfiguration } from "../../simulation/talos/talosctl";
import { homeNode, settings, vpsNode } from "../support/settings";

const gpu = {
  pciPath: "0000:01:00",
  deviceId: "10de:2b85",
  subsystemId: "1043:8a30",
  iommuGroup: 14,
  ...({ driverBranch: "production", allowReboot: false } as const),
};
const controlPlane = { role: "controlplane", vmId: 2_101 } as const;

/** The nodes of a cluster, with the addresses of their machines. */
export const nodes = {
  vps0: [vpsNode({ name: "talos-vps-cp-0" }), "127.20.0.1"],
  vps1: [vpsNode({ name: "talos-vps-cp-1" }), "127.20.0.2"],
  home: [
    homeNode({ ...controlPlane, name: "talos-pve-cp-0", address: "127.20.1.1" }),
    "127.20.1.1",
  ],
  gpu: [homeNode({ name: "talos-pve-gpu-0", address: "127.20.1.3", gpu }), "127.20.1.3"],
} as const satisfies Record<string, readonly [NodeSettings, string]>;
export type NodeKey = keyof typeof nodes;
export const nodeKeys = Object.keys(nodes) as NodeKey[];

/** The secrets of a cluster, and the machine configurations of its nodes. */
export interface Authority {
  readonly secrets: string;
  readonly client: ClientConfiguration;
  readonly configurations: ReadonlyMap<NodeKey, string>;
}

export async function newAuthority(): Promise<Authority> {
  const generatedSecrets = revealAll(await newMachineSecrets()) as Record<string, Properties>;
  const secrets = secretsYaml(generatedSecrets["machineSecrets"] ?? {});
  const stack = settings({});
  const configurations = nodeKeys.map(async (key) => {
    const [node, address] = nodes[key];
    const generated = await generateConfiguration({
      clusterName: "hybrid",
      endpoint: kubePrismUrl,
      secrets,
      role: node.role,
      patches: [],
      talosVersion: "v1.13.9",
      kubernetesVersion: "v1.36.3",
      hasDocs: false,
      hasExamples: false,
    });
    const documents = machineDocuments(stack, node, mtuChain([1_500]));
    const patches = [...documents, addressDocument(node, address)].map(serializeDocument);
    return [key, await patchConfiguration(generated, patches)] as const;
  });
  const client = generatedSecrets["clientConfiguration"] as unknown as ClientConfiguration;
  return { secrets, client, configurations: new Map(await Promise.all(configurations)) };
}

/** A world with one vendor for both sites, whose firewall protects the VPS. */
export class TalosWorld implements MachineVendor {
  public readonly store = new Store(mkdtempSync(path.join(tmpdir(), "hybrid-talos-")));
  public readonly vendors: readonly MachineVendor[] = [this];
  public readonly api = new MachineApi(this.store, this.vendors);
  public firewall = ({ from, port }: Packet): boolean => port === 51820 || from === "203.0.113.7";
  readonly #machines = new Map<NodeKey, Machine>();
  #machineCount = 0;

  public constructor(
    private readonly authority: Authority,
    ...keys: readonly NodeKey[]
  ) {
    for (const key of keys) this.createMachine(key);
  }

  public machines(): readonly Machine[] {
    return [...this.#machines.values()];
  }

  public firewallAllows({ site }: Machine, packet: Packet): boolean {
    return site === "home" || this.firewall(packet);
  }

  /** Creates or replaces a machine. */
  public createMachine(key: NodeKey): Machine {
    const [node, address] = nodes[key];
    const { name, site } = node;
    this.#machineCount += 1;
    const machine: Machine = {
      id: `${name}#${this.#machineCount}`,
      site,
      name,
      location: site,
      addresses: [address],
      isPoweredOn: true,
      cpuCount: 4,
      memoryMiB: 8_192,
      diskMiB: Math.floor(systemDiskGiB(node) * 1_024),
      gpuCount: key === "gpu" ? 1 : 0,
      providerId: name,
    };
    this.#machines.set(key, machine);
    return machine;
  }

  public get(key: NodeKey): Machine {
    const machine = this.#machines.get(key);
    if (machine === undefined) throw new Error(`${key}: no machine`);
    return machine;
  }

  public power(key: NodeKey, isPoweredOn: boolean): void {
    this.#machines.set(key, { ...this.get(key), isPoweredOn });
  }

  public remove(key: NodeKey): void {
    this.#machines.delete(key);
  }

  public target(key: NodeKey, { client }: Authority = this.authority): Target {
    const [, address] = nodes[key];
    return { node: address, endpoint: address, client };
  }

  /** As if the machine had booted this Talos. */
  public setVersion(key: NodeKey, version: string): void {
    const [machine, { machines }] = [this.get(key), recordsOf(this.store)];
    const record = machines.get(machine.id);
    if (record)
      machines.put(machine.id, { ...record, boot: { ...bootOf(machine, record), version } });
  }

  /** Applies a node's configuration after an optional edit. */
  public apply(
    key: NodeKey,
    edit: (text: string) => string = (text) => text,
    mode: ApplyMode = "auto",
  ): Promise<void> {
    const text = edit(this.authority.configurations.get(key) ?? "");
    return this.api.applyConfiguration(this.target(key), text, mode);
  }

  /** Configures these nodes, and bootstraps the first one. */
  public async deploy(...keys: readonly [NodeKey, ...NodeKey[]]): Promise<void> {
    for (const key of keys) {
      await this.apply(key);
      if (key === keys[0]) this.api.bootstrap(this.target(key));
    }
  }

  public dispose(): void {
    this.store.close();
    rmSync(this.store.directory, { recursive: true, force: true });
  }
}
