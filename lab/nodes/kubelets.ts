import type { SimulatedNode } from "../../simulation/simulatedNode";
import type { Timing } from "../controlPlane/timing";
import type { ApiClient } from "../kubernetes/apiClient";
import { type ApiObject, referenceTo } from "../kubernetes/apiObject";
import { writeMirrorPods } from "./mirrorPods";
import { kubeletLabel, nodeObject, nodeStatus } from "./nodeObject";

const ownership = { manager: "kubelet", takesOver: true } as const;

/** Registers the simulated machines as Nodes, and renews the leases of those that run. */
export class Kubelets {
  /** The machine that each Node was last written for, as JSON. */
  readonly #written = new Map<string, string>();
  #renewedAt = -Infinity;

  public constructor(
    private readonly client: ApiClient,
    private readonly timing: Timing,
  ) {}

  /** Time until `reconcile` must renew the leases. */
  public get millisecondsUntilRenewal(): number {
    return this.#renewedAt + this.timing.leaseRenewSeconds * 1_000 - performance.now();
  }

  /** Writes only what has changed since the last call. */
  public async reconcile(nodes: readonly SimulatedNode[]): Promise<void> {
    const isWritten = (node: SimulatedNode): boolean =>
      this.#written.get(node.name) === JSON.stringify(node);
    if (nodes.length !== this.#written.size || !nodes.every(isWritten)) {
      const live = await this.client.list("v1", "Node", { labelSelector: kubeletLabel });
      const liveNode = ({ name }: SimulatedNode): ApiObject | undefined =>
        live.find(({ metadata }) => metadata.name === name);
      const due = nodes.filter((node) => !isWritten(node) || liveNode(node) === undefined);
      await Promise.all(due.map((node) => this.#write(node, liveNode(node))));
      const names = nodes.map(({ name }) => name);
      for (const object of live) {
        if (!names.includes(object.metadata.name)) await this.client.delete(referenceTo(object));
      }
      for (const name of this.#written.keys())
        if (!names.includes(name)) this.#written.delete(name);
    }
    await this.#renewLeases(nodes);
  }

  async #write(node: SimulatedNode, live: ApiObject | undefined): Promise<void> {
    // A machine that never ran has no Node, and one that does not run reports no status.
    if (live !== undefined || node.isAlive) {
      const object = await this.client.apply(nodeObject(node, live), ownership);
      const status = nodeStatus(node, live);
      if (node.isAlive) {
        await this.client.patch(referenceTo(object), { status }, "status");
        await writeMirrorPods(this.client, object, node);
      }
    }
    this.#written.set(node.name, JSON.stringify(node));
  }

  async #renewLeases(nodes: readonly SimulatedNode[]): Promise<void> {
    const { leaseRenewSeconds } = this.timing;
    if (this.millisecondsUntilRenewal > 0) return;
    const renewTime = new Date().toISOString().replace("Z", "000Z");
    const living = nodes.filter(({ isAlive }) => isAlive);
    await Promise.all(
      living.map(({ name }) =>
        this.client.apply(
          {
            apiVersion: "coordination.k8s.io/v1",
            kind: "Lease",
            metadata: { name, namespace: "kube-node-lease" },
            spec: {
              holderIdentity: name,
              leaseDurationSeconds: 4 * leaseRenewSeconds,
              renewTime,
            },
          },
          ownership,
        ),
      ),
    );
    this.#renewedAt = performance.now();
  }
}
