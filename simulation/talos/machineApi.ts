import type { Machine, MachineVendor } from "../machine";
import { readNetwork } from "../network/network";
import { Outages } from "../outages";
import type { Store } from "../store";
import { clusterKeys, needsReboot, nodeConfiguration } from "./configuration";
import { type Connection, connect, type Target } from "./connection";
import { Etcd, newMember } from "./etcd";
import { nodeAddress, nodeName } from "./node";
import { bootOf, type Records, recordsOf } from "./records";
import { rpcError } from "./rpcError";
import type { KeyPair } from "./secrets";
import {
  deleteMachineRecord,
  storeEtcd,
  participantsOf,
  updateRecords,
  updateRecordsWithout,
} from "./updateRecords";
import { validationErrors } from "./talosctl";

/** Whether a machine reboots if the new configuration needs it, or rejects the configuration. */
export type ApplyMode = "auto" | "no_reboot";

export interface ResetOptions {
  /** Whether the machine leaves etcd first. That needs a quorum. */
  readonly isGraceful: boolean;
  /** Whether the machine restarts in maintenance mode or stays off. */
  readonly reboots: boolean;
}

/** Data for a kubeconfig. */
export interface KubernetesAccess {
  readonly clusterName: string;
  readonly endpoint: string;
  readonly authority: KeyPair;
}

/**
 * The Talos API of the machines of a world. Each request is executed completely or not at all.
 *
 * @throws VendorError with the gRPC status
 */
export class MachineApi {
  readonly #records: Records;

  public constructor(
    private readonly store: Store,
    private readonly vendors: readonly MachineVendor[],
  ) {
    this.#records = recordsOf(store);
  }

  /** @param text complete configuration, with patches */
  public async applyConfiguration(target: Target, text: string, mode: ApplyMode): Promise<void> {
    connect(this.store, this.vendors, target);
    const errors = await validationErrors(text);
    if (errors !== "") {
      throw rpcError("InvalidArgument", `configuration validation failed: ${errors}`);
    }
    const running = nodeConfiguration(text);
    this.store.transaction(() => {
      // The machine may have changed during the validation.
      const { machine, record } = connect(this.store, this.vendors, target);
      const { machines, configurations } = this.#records;
      if (
        record !== undefined &&
        needsReboot(configurations.get(machine.id)?.running ?? "", text)
      ) {
        if (mode === "no_reboot") {
          throw rpcError(
            "InvalidArgument",
            "this config change can't be applied in immediate mode",
          );
        }
        updateRecordsWithout(this.store, this.vendors, new Set([machine.id]));
      }
      const boot = bootOf(machine, { ...record, running });
      machines.put(machine.id, { ...record, running, boot, isUp: true });
      configurations.put(machine.id, { running: text });
      updateRecords(this.store, this.vendors);
    });
  }

  /** Starts etcd with one member. */
  public bootstrap(target: Target): void {
    this.store.transaction(() => {
      const { machine, record } = this.#configured(target);
      const { machines, configurations, clusters, events } = this.#records;
      const { role, clusterId, podCidr, serviceCidr, serviceAccountIssuer } = record.running;
      if (role !== "controlplane") {
        throw rpcError(
          "FailedPrecondition",
          "bootstrap can only be performed on a control plane node",
        );
      }
      if (record.etcd !== undefined || clusters.get(clusterId) !== undefined) {
        throw rpcError("AlreadyExists", "etcd data directory is not empty");
      }
      const bootstrapId = `${clusterId}#${this.store.next("bootstrap")}`;
      const name = nodeName(machine, record.running);
      const address = nodeAddress(machine, record.running);
      const member = newMember({ machine, name, address });
      const etcd = { clusterId: bootstrapId, memberId: member.id };
      machines.put(machine.id, { ...record, etcd });
      clusters.put(clusterId, {
        bootstrapId,
        podCidr,
        serviceCidr,
        serviceAccountIssuer,
        keys: clusterKeys(configurations.get(machine.id)?.running ?? ""),
        members: [member],
        group: [member.id],
        margin: 0,
        leastMargin: 0,
      });
      const event = { kind: "bootstrapped", member: name, memberCount: 1, margin: 0 } as const;
      events.put(`${this.store.next("etcd event")}`, event);
      updateRecords(this.store, this.vendors);
    });
  }

  /** Deletes the configuration and the etcd data of a machine, but no user volumes. */
  public reset(target: Target, { isGraceful, reboots }: ResetOptions): void {
    this.store.transaction(() => {
      const { machine, record } = this.#configured(target);
      const { etcd: data, running } = record;
      if (isGraceful && data !== undefined) {
        this.#changeEtcd(machine, running.clusterId, (etcd) => {
          if (etcd.cluster.members.length > 1) etcd.remove(data.memberId, "left");
        });
      }
      deleteMachineRecord(this.#records, machine.id);
      if (!reboots) new Outages(this.store).begin({ kind: "machineDown", machine: machine.id });
      updateRecords(this.store, this.vendors);
    });
  }

  /** Returns the data for an administrator's kubeconfig. */
  public kubernetesAccess(target: Target): KubernetesAccess {
    const { clusterId, clusterName, endpoint } = this.#configured(target).record.running;
    const cluster = this.#records.clusters.get(clusterId);
    if (cluster === undefined) {
      throw rpcError("FailedPrecondition", "the cluster is not bootstrapped yet");
    }
    return { clusterName, endpoint, authority: cluster.keys.kubernetes.k8s };
  }

  public removeEtcdMember(target: Target, memberId: string): void {
    this.store.transaction(() => {
      const { machine, record } = this.#configured(target);
      this.#changeEtcd(machine, record.running.clusterId, (etcd) => {
        etcd.remove(memberId, "removed");
      });
      updateRecords(this.store, this.vendors);
    });
  }

  #configured(target: Target): Required<Connection> {
    const { machine, record } = connect(this.store, this.vendors, target);
    if (record !== undefined) return { machine, record };
    throw rpcError("Unimplemented", "API is not implemented in maintenance mode");
  }

  /** Changes the etcd members through one machine. That needs a quorum. */
  #changeEtcd(machine: Machine, clusterId: string, change: (etcd: Etcd) => void): void {
    const cluster = this.#records.clusters.get(clusterId);
    const network = readNetwork(this.store, this.vendors);
    const participants = participantsOf(this.store, this.#records, network, clusterId);
    const self = participants.find((participant) => participant.machine.id === machine.id);
    const etcd = cluster && new Etcd(cluster, participants, network);
    if (etcd === undefined || self === undefined || !etcd.reachesQuorum(self)) {
      throw rpcError("Unavailable", "etcdserver: no leader");
    }
    change(etcd);
    storeEtcd(this.store, clusterId, etcd);
  }
}
