import type { DesiredMachineApi } from "./machineApi/machineApis";
import { type DesiredLab, emptyLab, type ReadDesired } from "./desiredLab";
import type { Machine, MachineVendor } from "./machine";
import { machineVendors } from "./machineVendors";
import { type Network, readNetwork } from "./network/network";
import { ownMachines } from "./own/machines";
import { Store } from "./store";
import { clusterKeys } from "./talos/configuration";
import { hasApi } from "./talos/connection";
import { nodeAddress, nodeName } from "./talos/node";
import { type Cluster, type Records, recordsOf } from "./talos/records";
import { updateRecords } from "./talos/updateRecords";

const apiServerPort = 6443;
const machineApiPort = 50000;

/** Short, because the wait blocks the supervisor's event loop. */
const lockWaitMilliseconds = 200;

/** Returns a function that reads the desired state of the real control plane from a simulated world. */
export function readDesired(directory: string, vendorsOf = machineVendors): ReadDesired {
  const store = new Store(directory);
  const vendors = vendorsOf(store);
  store.limitLockWait(lockWaitMilliseconds);
  let cached: { readonly version: string; readonly desired: DesiredLab } | undefined;
  return () => {
    // A commit is in the write-ahead log before it is visible. The transaction waits for it.
    const version = store.transaction(() => store.version);
    if (cached?.version !== version) cached = { version, desired: desiredOf(store, vendors) };
    return cached.desired;
  };
}

/** Updates the records of the world, and returns the desired state of the real control plane. */
export function desiredOf(store: Store, vendors: readonly MachineVendor[]): DesiredLab {
  updateRecords(store, vendors);
  const records = recordsOf(store);
  const [found] = records.clusters.entries();
  const network = readNetwork(store, vendors);
  const outside = ownMachineApis(store, network, found?.[0]);
  if (found === undefined) {
    const machineApis = [
      ...outside,
      ...newServerApis(records, network),
      ...resetApis(store, network),
    ];
    return { ...emptyLab, ...(machineApis.length > 0 && { machineApis }) };
  }
  const [clusterId, cluster] = found;
  const { keys, serviceCidr, podCidr, serviceAccountIssuer, bootstrapId, margin } = cluster;
  const machines = machinesOf(records, network, clusterId, cluster);
  return {
    cluster: {
      machineSecrets: keys.kubernetes,
      talosAuthority: keys.talos,
      serviceCidr,
      podCidr,
      etcdHasQuorum: margin >= 0,
      ...(serviceAccountIssuer !== undefined && { serviceAccountIssuer }),
      admissionPlugins: admissionPluginsOf(records),
      bootstrapId,
    },
    apiAddresses: machines
      .filter(
        ({ machine, hasApiServer }) => hasApiServer && isReachable(network, machine, apiServerPort),
      )
      .map(({ address }) => address),
    machineApis: [
      ...machines
        .filter(({ machine }) => isReachable(network, machine, machineApiPort))
        .map(({ address, members }) => ({ address, ...(members && { members }) })),
      ...outside,
    ],
    nodes: nodesOf(records, clusterId),
  };
}

/** The lab has one API server. It has the admission configuration of the first member of etcd that runs. */
export function admissionPluginsOf({ clusters, machines }: Records): readonly object[] | undefined {
  const [[, cluster] = []] = clusters.entries();
  const member = cluster?.members.find(({ isAlive }) => isAlive);
  return member && machines.get(member.machineId)?.running.admissionPlugins;
}

/** Whether the operator can connect to a port. The lab listens only on such ports. */
const isReachable = (network: Network, machine: Machine, port: number): boolean =>
  network.unreachableReason("operator", machine, { protocol: "tcp", port }) === undefined;

/** The gate asks the first server of a cluster before the update that completes its creation. */
const newServerApis = ({ machines }: Records, network: Network): readonly DesiredMachineApi[] =>
  network.machines
    .filter(({ id, site }) => site === "vps" && machines.get(id) === undefined)
    .filter((machine) => isReachable(network, machine, machineApiPort))
    .map(({ addresses: [address = ""] }) => ({ address, authority: "maintenance mode" }));

/** The servers and VMs of a cluster that waits for a restore of etcd. */
function resetApis(store: Store, network: Network): readonly DesiredMachineApi[] {
  const { machines, configurations } = recordsOf(store);
  const [signer = ""] =
    machines
      .entries()
      .find(([, candidate]) => candidate.wasReset && candidate.running.role === "controlplane") ??
    [];
  const text = configurations.get(signer)?.running;
  if (text === undefined) return [];
  return network.machines.flatMap((machine) => {
    const record = ownMachines(store).get(machine.id) ? undefined : machines.get(machine.id);
    if (!record || !hasApi(record) || !isReachable(network, machine, machineApiPort)) return [];
    return { address: nodeAddress(machine, record.running), authority: clusterKeys(text).talos };
  });
}

/** The existing machines outside the bootstrapped cluster: in maintenance mode, or with another machine config. */
function ownMachineApis(
  store: Store,
  network: Network,
  clusterId?: string,
): readonly DesiredMachineApi[] {
  const { machines, configurations } = recordsOf(store);
  return ownMachines(store)
    .entries()
    .flatMap(([id, { address }]): readonly DesiredMachineApi[] => {
      const [machine, record] = [network.machine(id), machines.get(id)];
      if (machine === undefined || !isReachable(network, machine, machineApiPort)) return [];
      if (record === undefined) return [{ address, authority: "maintenance mode" }];
      if (record.running.clusterId === clusterId || !hasApi(record)) return [];
      const [signer = ""] =
        machines
          .entries()
          .find(
            ([, { running }]) =>
              running.role === "controlplane" && running.osAuthority === record.running.osAuthority,
          ) ?? [];
      const text = configurations.get(signer)?.running;
      return text === undefined ? [] : [{ address, authority: clusterKeys(text).talos }];
    });
}

interface ClusterMachine extends DesiredMachineApi {
  readonly machine: Machine;
  readonly hasApiServer: boolean;
}

/** The machines of a cluster. Control planes with a connection to the etcd quorum have the member list. */
function machinesOf(
  records: Records,
  network: Network,
  clusterId: string,
  { members, group, margin, bootstrapId }: Cluster,
): readonly ClusterMachine[] {
  const hasQuorum = (machineId: string): boolean =>
    margin >= 0 &&
    members.some(({ id, ...of }) => of.machineId === machineId && group.includes(id));
  return records.machines.entries().flatMap(([id, record]) => {
    const { running, etcd } = record;
    const machine = network.machine(id);
    if (machine === undefined || running.clusterId !== clusterId || !hasApi(record)) return [];
    const listed = members.map(({ id: memberId, name, address }) => ({
      id: memberId,
      name,
      address,
    }));
    const address = nodeAddress(machine, running);
    if (etcd !== undefined && etcd.clusterId !== bootstrapId) {
      // The only member of a second etcd. The lab runs no API server for it.
      const own = { id: etcd.memberId, name: nodeName(machine, running), address };
      return { machine, address, hasApiServer: false, members: [own] };
    }
    return {
      machine,
      address,
      hasApiServer: hasQuorum(id),
      ...(hasQuorum(id) && { members: listed }),
    };
  });
}

const nodesOf = (records: Records, ofCluster: string): DesiredLab["nodes"] =>
  records.nodes
    .entries()
    .filter(([, { clusterId }]) => clusterId === ofCluster)
    .map(([, { node }]) => node);
