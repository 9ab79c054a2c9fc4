import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { Connection } from "../../../components/shared/kubernetes/connection";
import { nodeLabels } from "../../../config/model/nodes/labels";
import type { NodeSettings } from "../../../config/sections/settings";
import { toolDirectory } from "../../../simulation/installation";
import { Inventory } from "../../../simulation/plugins/inventory";
import { Lifecycle } from "../../../simulation/plugins/lifecycle";
import { kubernetes } from "../../../simulation/plugins/providers/kubernetes";
import type { Properties } from "../../../simulation/plugins/values";
import type { SimulatedNode } from "../../../simulation/simulatedNode";
import { Store } from "../../../simulation/store";
import { settings } from "../../../tests/support/settings";
import { ApiClient } from "../../kubernetes/apiClient";
import { simulateOperators } from "../../kubernetes/operators";
import { apiServerModels } from "../../kubernetes/provider";
import { WatchedClient } from "../../kubernetes/watchedClient";
import {
  describeWithControlPlane,
  newCluster,
  simulatedNode,
  TestLab,
  until,
} from "../supervisor/testLab";

/** Skips the tests where the control plane or kubectl is not installed. */
export const describeWithKubectl = existsSync(path.join(toolDirectory, "kubectl"))
  ? describeWithControlPlane
  : describe.skip;

const noSchedule = (key: string) => ({ key, effect: "NoSchedule" }) as const;

/** A machine of the prod stack as a node. Only the control planes on VPS accept other pods. */
function simulated(node: NodeSettings, index: number): SimulatedNode {
  const controlPlane = "node-role.kubernetes.io/control-plane";
  const isHome = node.site === "home";
  const isControlPlane = node.role === "controlplane";
  const hasGpu = isHome && node.gpu !== undefined;
  return simulatedNode(node.name, {
    labels: {
      ...(isControlPlane && { [controlPlane]: "" }),
      ...nodeLabels(node, settings().sites),
    },
    taints: [
      ...(isHome && isControlPlane ? [noSchedule(controlPlane)] : []),
      ...(hasGpu ? [noSchedule("nvidia.com/gpu")] : []),
    ],
    capacity: {
      cpu: 4,
      memoryMiB: isHome ? node.memoryMiB : 8_192,
      pods: 110,
      ...(hasGpu && { extended: { "nvidia.com/gpu": 1 } }),
    },
    addresses: { internal: `10.2.0.${String(index + 10)}` },
  });
}

/** A real control plane with the nodes of the prod stack, simulated operators and the provider. */
export class LiveCluster {
  /** Errors of the simulated operators. */
  public readonly errors: string[] = [];
  public kubeconfigFile = "";
  readonly #lab = new TestLab();
  readonly #store = new Store(`${this.#lab.directory}/world`);
  readonly #operators = new AbortController();
  #running: Promise<void> = Promise.resolve();
  #clients: { readonly plain: ApiClient; readonly watched: WatchedClient } | undefined;
  #kubeconfig = "";

  /** @param admissionPlugins default: those that Talos generates */
  public async start(admissionPlugins?: readonly object[]): Promise<void> {
    const nodes = settings().nodes.map(simulated);
    this.#lab.setDesired({
      cluster: { ...newCluster(), admissionPlugins },
      apiAddresses: [],
      nodes,
    });
    this.#lab.start();
    const { adminKubeconfig = "" } = await this.#lab.phase("ready");
    this.kubeconfigFile = adminKubeconfig;
    this.#kubeconfig = readFileSync(adminKubeconfig, "utf8");
    const watched = WatchedClient.fromKubeconfig(this.#kubeconfig);
    this.#clients = { plain: ApiClient.fromKubeconfig(this.#kubeconfig), watched };
    this.#running = simulateOperators(watched, {
      signal: this.#operators.signal,
      say: (error) => void this.errors.push(error),
    });
    await until("every node", async () =>
      (await this.client.list("v1", "Node")).length === nodes.length ? true : undefined,
    );
  }

  public get client(): ApiClient {
    if (this.#clients === undefined) throw new Error("the cluster has not been started");
    return this.#clients.plain;
  }

  /** The caller closes it. */
  public connect(): Connection {
    return Connection.fromKubeconfig(this.#kubeconfig);
  }

  /** The Kubernetes provider, for this cluster. */
  public provider(signal?: AbortSignal, config: Properties = {}): Lifecycle {
    const inventory = new Inventory(this.#store, "kubernetes");
    const provider = new Lifecycle(kubernetes(apiServerModels), inventory, signal);
    provider.config = { ...config, kubeconfig: this.#kubeconfig };
    return provider;
  }

  /** Kills the API server. The supervisor starts it again. */
  public killApiServer(): void {
    const processes = this.#lab.status?.processes ?? [];
    const { pid } = processes.find(({ name }) => name === "kube-apiserver") ?? {};
    if (pid === undefined) throw new Error("the API server does not run");
    process.kill(pid, "SIGKILL");
  }

  /** Stops or starts the kubelet of a node. */
  public setAlive(nodeName: string, isAlive: boolean): void {
    this.#lab.change(nodeName, { isAlive });
  }

  public async stop(): Promise<void> {
    this.#operators.abort();
    await this.#running;
    this.#clients?.plain.close();
    this.#clients?.watched.close();
    this.#store.close();
    await this.#lab.stop();
    this.#lab.remove();
  }
}
