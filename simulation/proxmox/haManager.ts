import { Outages } from "../outages";
import { logPower } from "../powerLog";
import type { Store } from "../store";
import { VendorError } from "../vendorError";
import { ProxmoxCluster } from "./cluster";
import { vmIdOf } from "./ha";
import { hosts, isHostDown } from "./home";
import { migrateVm, onHost } from "./migration";
import type { HaResource, Vm } from "./objects";
import { machineIdOf, startVm } from "./vmPower";
import { getVm } from "./vms";

const onlineHosts = (store: Store): readonly string[] =>
  hosts(store).flatMap(({ name }) => (isHostDown(store, name) ? [] : name));

const hasQuorum = (store: Store): boolean => onlineHosts(store).length > hosts(store).length / 2;

const haVmCount = (cluster: ProxmoxCluster, host: string): number =>
  cluster.all("haResource").filter((resource) => getVm(cluster, vmIdOf(resource)).node === host)
    .length;

/** The hosts whose VMs run. Without a quorum, the watchdog resets each host that has an HA resource. */
export const runningHosts = (cluster: ProxmoxCluster): readonly string[] =>
  onlineHosts(cluster.store).filter(
    (host) => hasQuorum(cluster.store) || haVmCount(cluster, host) === 0,
  );

/** The online hosts with the highest priority for a resource. The one with the fewest resources is first. */
function preferredHosts(cluster: ProxmoxCluster, { id }: HaResource): readonly string[] {
  const rule = cluster.all("haRule").find(({ resources }) => resources.includes(id));
  const priorityOf = (host: string): number => rule?.nodes[host] ?? -1;
  const allowed = onlineHosts(cluster.store).filter(
    (host) => rule?.isStrict !== true || priorityOf(host) >= 0,
  );
  const highest = Math.max(...allowed.map(priorityOf));
  return allowed
    .filter((host) => priorityOf(host) === highest)
    .toSorted((a, b) => haVmCount(cluster, a) - haVmCount(cluster, b) || a.localeCompare(b));
}

function succeeds(work: () => unknown): boolean {
  try {
    work();
    return true;
  } catch (error) {
    if (error instanceof VendorError) return false;
    throw error;
  }
}

/** Moves only the configuration. If the VM starts on neither of two hosts, it stays stopped on the last. */
function recover(cluster: ProxmoxCluster, vm: Vm, candidates: readonly string[]): void {
  if (candidates.length === 0) return;
  const event = { machine: machineIdOf(vm), name: vm.config.name };
  logPower(cluster.store, { ...event, power: "off", reason: "fence" });
  for (const host of candidates.slice(0, 2)) {
    const stopped: Vm = { ...onHost(vm, host), status: "stopped", running: null };
    cluster.objects("vm").put(`${vm.vmId}`, stopped);
    if (succeeds(() => startVm(cluster, vm.vmId))) return;
  }
}

/** Restarts the HA resources of hosts that are down, and migrates the others to their preferred hosts. */
export function runHaManager(store: Store): void {
  if (!hasQuorum(store)) return;
  const cluster = new ProxmoxCluster(store);
  for (const resource of cluster.all("haResource").filter(({ state }) => state === "started")) {
    const vm = getVm(cluster, vmIdOf(resource));
    const preferred = preferredHosts(cluster, resource);
    const [best] = preferred;
    if (isHostDown(store, vm.node)) recover(cluster, vm, preferred);
    else if (resource.failsBack && vm.running && best && !preferred.includes(vm.node)) {
      succeeds(() => migrateVm(cluster, vm.vmId, best));
    }
  }
}

/**
 * Switches a host off, and lets HA restart its VMs. For the minutes before that, begin the outage
 * `hostDown`, and call `runHaManager` later.
 */
export function loseHost(store: Store, host: string): void {
  new Outages(store).begin({ kind: "hostDown", host });
  runHaManager(store);
}

/** Switches a host on again. Its VMs start, and HA migrates the others back. */
export function restoreHost(store: Store, host: string): void {
  new Outages(store).end({ kind: "hostDown", host });
  runHaManager(store);
}
