import { randomUUID } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import type { Machine, MachineVendor } from "../machine";
import { reaches } from "../network/kubeSpan";
import { type Network, readNetwork } from "../network/network";
import { powerEvents } from "../powerLog";
import type { Store } from "../store";
import { allServices, startsServices, startServices, updateDisk } from "./bootSequence";
import { bootFailure } from "./bootedSystem";
import { Etcd, knows, type Participant } from "./etcd";
import { TalosFaults } from "./faults";
import { nodeAddress, nodeName, simulatedNode } from "./node";
import { bootOf, type Cluster, type InstalledMachine, type Records, recordsOf } from "./records";

const apiServerPort = 6443;
/** Kind of the object that stores the number of replayed power events. */
const replayedEventsKind = "talos power events observed";

/**
 * Updates the records of machines, etcd members and nodes after a change of the world. Writes only
 * changed records.
 */
export function updateRecords(store: Store, vendors: readonly MachineVendor[]): void {
  store.transaction(() => {
    const records = recordsOf(store);
    replayPowerEvents(store, vendors, records);
    updateOnce(store, vendors);
  });
}

/** Updates the records as if some machines were off, for example during a reboot. */
export function updateRecordsWithout(
  store: Store,
  vendors: readonly MachineVendor[],
  isOff: ReadonlySet<string>,
): void {
  store.transaction(() => {
    updateOnce(store, vendors, isOff);
  });
}

/** Applies the power events since the last update, so that etcd's events include short outages. */
function replayPowerEvents(
  store: Store,
  vendors: readonly MachineVendor[],
  records: Records,
): void {
  const replayed = store.collection<number>(replayedEventsKind);
  const events = powerEvents(store);
  const newEvents = events.slice(replayed.get("count") ?? 0);
  if (newEvents.length === 0) return;
  const isOff = new Set<string>();
  for (const { machine, power } of newEvents) {
    if (records.machines.get(machine) === undefined) continue;
    if (power === "off") isOff.add(machine);
    else isOff.delete(machine);
    updateOnce(store, vendors, isOff);
  }
  replayed.put("count", events.length);
}

function updateOnce(
  store: Store,
  vendors: readonly MachineVendor[],
  isOff: ReadonlySet<string> = new Set(),
): void {
  const records = recordsOf(store);
  const network = readNetwork(store, vendors, isOff);
  for (const [id, record] of records.machines.entries())
    updateMachine(records, network, id, record);
  for (const [id, cluster] of records.clusters.entries()) {
    updateCluster(store, records, network, id, cluster);
  }
  startServices(records, network, new TalosFaults(store));
}

function updateMachine(
  records: Records,
  network: Network,
  id: string,
  record: InstalledMachine,
): void {
  const machine = network.machine(id);
  if (machine === undefined) {
    deleteMachineRecord(records, id);
    records.disks.remove(id);
    return;
  }
  const isUp = network.isUp(machine);
  if (isUp) updateDisk(records, machine, record);
  if (isUp !== record.isUp) {
    const booted = isUp ? started(records, machine, record) : stopped(machine, record);
    records.machines.put(id, { ...record, ...booted, isUp, waitsFor: allServices });
    records.mounts.remove(id);
  }
}

/** A machine boots with its current machine config. */
function started(
  { configurations }: Records,
  machine: Machine,
  record: InstalledMachine,
): Partial<InstalledMachine> {
  const running = configurations.get(machine.id)?.running;
  if (running === undefined) return {};
  configurations.put(machine.id, { running });
  return { failure: bootFailure(running, bootOf(machine, record).version) };
}

const stopped = (machine: Machine, record: InstalledMachine): Partial<InstalledMachine> =>
  machine.isDisconnected ? {} : { boot: { ...bootOf(machine, record), id: randomUUID() } };

/** Deletes the configuration and the etcd data of a machine. */
export function deleteMachineRecord(records: Records, id: string): void {
  records.machines.remove(id);
  records.configurations.remove(id);
  records.mounts.remove(id);
}

/** The existing machines of a cluster, on or off. */
export function participantsOf(
  store: Store,
  records: Records,
  network: Network,
  clusterId: string,
): readonly Participant[] {
  const faults = new TalosFaults(store);
  return records.machines.entries().flatMap(([id, record]) => {
    const machine = network.machine(id);
    const { running } = record;
    if (machine === undefined || running.clusterId !== clusterId) return [];
    const hasDiscovery = !faults.isPending("noDiscovery", machine.name);
    return {
      machine,
      record,
      clusterId,
      hasDiscovery,
      kubeSpan: { ...running.kubeSpan, isEnabled: running.kubeSpan.isEnabled && hasDiscovery },
      name: nodeName(machine, running),
      address: nodeAddress(machine, running),
      isEtcdHealthy:
        startsServices(records, machine) &&
        !faults.isPending("etcdUnhealthy", machine.name) &&
        record.failure !== "etcd" &&
        record.boot?.rejectsEtcdData !== true,
    };
  });
}

function updateCluster(
  store: Store,
  records: Records,
  network: Network,
  id: string,
  cluster: Cluster,
): void {
  const { bootstrapId } = cluster;
  const hasData = records.machines
    .entries()
    .some(([, { etcd }]) => etcd?.clusterId === bootstrapId);
  if (!hasData) {
    records.clusters.remove(id);
    for (const [key, { clusterId }] of records.nodes.entries()) {
      if (clusterId === id) records.nodes.remove(key);
    }
    return;
  }
  const participants = participantsOf(store, records, network, id);
  const etcd = new Etcd(cluster, participants, network);
  etcd.updateMembers();
  for (const { machineId, id: memberId } of etcd.addNewMembers()) {
    const record = records.machines.get(machineId);
    if (record) {
      records.machines.put(machineId, { ...record, etcd: { clusterId: bootstrapId, memberId } });
    }
  }
  storeEtcd(store, id, etcd);
  registerNodes(records, network, id, participants, etcd.cluster.margin >= 0 ? etcd.group : []);
}

/** Stores the members of a cluster and their new events. */
export function storeEtcd(store: Store, clusterId: string, { cluster, events }: Etcd): void {
  const records = recordsOf(store);
  const isChanged = !isDeepStrictEqual(cluster, records.clusters.get(clusterId));
  if (isChanged) records.clusters.put(clusterId, cluster);
  for (const event of events) records.events.put(`${store.next("etcd event")}`, event);
}

/** Registers nodes that reach an API server, and marks all others as not alive. */
function registerNodes(
  records: Records,
  network: Network,
  clusterId: string,
  participants: readonly Participant[],
  serving: readonly Participant[],
): void {
  const connected = participants.filter(
    (participant) =>
      network.isUp(participant.machine) &&
      startsServices(records, participant.machine) &&
      serving.some(
        (server) =>
          knows(participant, server) && reaches(network, participant, server, apiServerPort),
      ),
  );
  const isConnected = (machineId: string): boolean =>
    connected.some(({ machine }) => machine.id === machineId);
  for (const { machine, record, name } of connected) {
    const key = `${clusterId}/${name}`;
    const node = { ...simulatedNode(machine, record), isAlive: true };
    const next = { clusterId, machineId: machine.id, node };
    if (!isDeepStrictEqual(records.nodes.get(key), next)) records.nodes.put(key, next);
  }
  for (const [key, known] of records.nodes.entries()) {
    if (known.clusterId !== clusterId || !known.node.isAlive || isConnected(known.machineId))
      continue;
    records.nodes.put(key, { ...known, node: { ...known.node, isAlive: false } });
  }
}
