import { readFileSync } from "node:fs";
import type { NodeSettings } from "../../../../config/sections/settings";
import { loadSettings } from "../../../support/loadSettings";
import { features } from "../../../../platform/features";
import type { Machine } from "../../../../simulation/machine";
import { machineVendors } from "../../../../simulation/machineVendors";
import { readNetwork } from "../../../../simulation/network/network";
import { type Cluster as EtcdCluster, recordsOf } from "../../../../simulation/talos/records";
import { ApiClient } from "../../../../lab/kubernetes/apiClient";
import { type Lab, LabError } from "../../../../lab/lab";
import { supervisorStatus } from "../../../../lab/supervisor/control";

interface Outputs {
  readonly nodes: readonly { readonly name: string; readonly address: string }[];
  readonly kubeconfig: string;
}

/** Reaches the API server even if no node is reachable. */
export function adminKubeconfigOf({ directory }: Lab): string {
  const file = supervisorStatus(directory)?.adminKubeconfig;
  if (file === undefined) throw new LabError("there is no API server");
  return readFileSync(file, "utf8");
}

/** The deployed cluster: its inventory, its API, and what the simulated vendors know of it. */
export class Cluster {
  #client: { readonly kubeconfig: string; readonly api: ApiClient } | undefined;
  readonly #outputs: Outputs;
  readonly #labNodes: readonly NodeSettings[];

  public constructor(
    root: string,
    private readonly lab: Lab,
    outputs: Readonly<Record<string, unknown>>,
  ) {
    this.#outputs = outputs as unknown as Outputs;
    this.#labNodes = loadSettings(root, "lab", features).nodes;
  }

  /** The nodes of the stack file that the lab has adopted, else those of `Pulumi.lab.yaml`. */
  public get nodes(): readonly NodeSettings[] {
    return this.lab.adopted?.nodes ?? this.#labNodes;
  }

  /** Node names in the order of the inventory. */
  public named(where: (node: NodeSettings) => boolean = () => true): readonly string[] {
    return this.nodes.filter(where).map(({ name }) => name);
  }

  public addressOf(node: string): string {
    return this.#outputs.nodes.find(({ name }) => name === node)?.address ?? "";
  }

  public adminKubeconfig(): string {
    return adminKubeconfigOf(this.lab);
  }

  /** A client with `adminKubeconfig`. */
  public client(): ApiClient {
    const kubeconfig = this.adminKubeconfig();
    if (this.#client?.kubeconfig !== kubeconfig) {
      this.close();
      this.#client = { kubeconfig, api: ApiClient.fromKubeconfig(kubeconfig) };
    }
    return this.#client.api;
  }

  /** Control planes through whose own address an operator can write. */
  public async writableOn(): Promise<readonly string[]> {
    const answers = this.named(({ role }) => role === "controlplane").map(async (node) =>
      (await this.#isWritable(node)) ? [node] : [],
    );
    return (await Promise.all(answers)).flat();
  }

  async #isWritable(node: string): Promise<boolean> {
    const server = `server: https://${this.addressOf(node)}:6443`;
    const client = ApiClient.fromKubeconfig(
      this.#outputs.kubeconfig.replaceAll(/server: .*/g, server),
    );
    const metadata = { name: "drill-write" };
    const data = { at: new Date().toISOString() };
    try {
      await client.apply(
        { apiVersion: "v1", kind: "ConfigMap", metadata, data },
        { manager: "drill", takesOver: true },
      );
      return true;
    } catch {
      return false;
    } finally {
      client.close();
    }
  }

  /** The server or VM of a node. */
  public machine(node: string): Machine {
    const { machines } = readNetwork(this.lab.world, machineVendors(this.lab.world));
    const found = machines.find(({ name }) => name === node);
    if (found === undefined) throw new LabError(`no vendor has a machine ${node}`);
    return found;
  }

  public etcd(): EtcdCluster {
    const [found] = recordsOf(this.lab.world).clusters.entries();
    if (found === undefined) throw new LabError("no cluster is bootstrapped");
    return found[1];
  }

  public close(): void {
    this.#client?.api.close();
    this.#client = undefined;
  }
}
