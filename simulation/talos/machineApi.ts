import { minorDistance } from "../../base/versions";
import type { Machine, MachineVendor } from "../machine";
import { readNetwork } from "../network/network";
import { Outages } from "../outages";
import { configureDisks, resetDisks } from "../own/disks";
import { ownMachines } from "../own/machines";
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

/** Whether Talos 1.13 reboots if the new configuration needs it, or rejects the configuration. */
export type ApplyMode = "auto" | "no_reboot";

export interface ResetOptions {
  /** Whether the machine leaves etcd first. That needs a quorum. */
  readonly isGraceful: boolean;
  /** Whether the machine restarts or stays off. */
  readonly reboots: boolean;
  /** The partitions to delete. Default: STATE and EPHEMERAL. Empty: the whole disk, with its boot loader. */
  readonly labels?: readonly string[];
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
      const { running: former = text, earlier = [] } = configurations.get(machine.id) ?? {};
      // Talos 1.14 applies every change at once, as far as it can, in either mode.
      const mayReboot =
        record !== undefined && minorDistance("v1.14.0", bootOf(machine, record).version) < 0;
      if (mayReboot && needsReboot(former, text)) {
        if (mode === "no_reboot") {
          throw rpcError(
            "InvalidArgument",
            "this config change can't be applied in immediate mode",
          );
        }
        updateRecordsWithout(this.store, this.vendors, new Set([machine.id]));
      }
      const own = ownMachines(this.store).get(machine.id);
      const installed = own && configureDisks(this.store, own, running);
      const boot = record?.boot ?? installed ?? bootOf(machine, { ...record, running });
      // A new or rebooting machine starts with the update of the records.
      machines.put(machine.id, { isUp: false, ...machines.get(machine.id), running, boot });
      configurations.put(machine.id, {
        running: text,
        earlier: former === text ? earlier : [...earlier, former],
      });
      updateRecords(this.store, this.vendors);
    });
  }

  /** Starts etcd with one member. Beside a running cluster, this is a second etcd. */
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
      if (record.etcd !== undefined) {
        throw rpcError("AlreadyExists", "etcd data directory is not empty");
      }
      const bootstrapId = `${clusterId}#${this.store.next("bootstrap")}`;
      const name = nodeName(machine, record.running);
      const address = nodeAddress(machine, record.running);
      const member = newMember({ machine, name, address });
      const etcd = { clusterId: bootstrapId, memberId: member.id };
      machines.put(machine.id, { ...record, etcd });
      const cluster = clusters.get(clusterId) ?? {
        bootstrapId,
        podCidr,
        serviceCidr,
        serviceAccountIssuer,
        keys: clusterKeys(configurations.get(machine.id)?.running ?? ""),
        members: [member],
        group: [member.id],
        margin: 0,
        leastMargin: 0,
      };
      clusters.put(clusterId, cluster);
      const event = { kind: "bootstrapped", member: name, memberCount: 1, margin: 0 } as const;
      events.put(`${this.store.next("etcd event")}`, event);
      updateRecords(this.store, this.vendors);
    });
  }

  /** Deletes partitions: STATE has the configuration, and EPHEMERAL the etcd data. */
  public reset(
    target: Target,
    { isGraceful, reboots, labels = ["STATE", "EPHEMERAL"] }: ResetOptions,
  ): void {
    this.store.transaction(() => {
      const { machine, record } = this.#configured(target);
      const own = ownMachines(this.store).get(machine.id);
      if (own) resetDisks(this.store, own, labels, bootOf(machine, record));
      const { etcd: data, ...withoutData } = record;
      if (isGraceful && data !== undefined) {
        this.#changeEtcd(machine, record.running.clusterId, (etcd) => {
          if (etcd.cluster.members.length > 1) etcd.remove(data.memberId, "left");
        });
      }
      const wipes = (label: string): boolean => labels.length === 0 || labels.includes(label);
      const { disks, machines } = this.#records;
      const partitions = disks.get(machine.id)?.partitions.filter(({ label }) => !wipes(label));
      disks.put(machine.id, { partitions: partitions ?? [], errors: {} });
      if (wipes("STATE")) deleteMachineRecord(this.#records, machine.id);
      else
        machines.put(machine.id, {
          ...(wipes("EPHEMERAL") ? { ...withoutData, wasReset: true } : record),
          isUp: false,
        });
      if (!reboots || labels.length === 0)
        new Outages(this.store).begin({ kind: "machineDown", machine: machine.id });
      updateRecords(this.store, this.vendors);
    });
  }

  /** Returns the data for an administrator's kubeconfig, also before the bootstrap. */
  public kubernetesAccess(target: Target): KubernetesAccess {
    const { machine, record } = this.#configured(target);
    const { role, clusterName, endpoint } = record.running;
    if (role !== "controlplane") {
      throw rpcError("Unimplemented", "kubeconfig is only available on control plane nodes");
    }
    const keys = clusterKeys(this.#records.configurations.get(machine.id)?.running ?? "");
    return { clusterName, endpoint, authority: keys.kubernetes.k8s };
  }

  /** The stage of the machine's `MachineStatus`. */
  public stage(target: Target): string {
    const { waitsFor = [] } = this.#configured(target).record;
    return waitsFor.length === 0 ? "running" : "booting";
  }

  public hasEtcdData(target: Target): boolean {
    return this.#configured(target).record.etcd !== undefined;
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
