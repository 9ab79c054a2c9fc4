import { sum } from "../../../base/sum";
import type { ClusterResource } from "../../stack/vendors/proxmox";

export interface VmSize {
  readonly host: string;
  readonly cores: number;
  readonly memoryMiB: number;
}

const gib = 1_024;
/** For Proxmox VE itself. */
const hostMiB = 2 * gib;
/** Below it, a node that runs workloads has no room for an application. */
const minimumMiB = 6 * gib;

const mibOf = ({ maxmem = 0 }: ClusterResource): number => Math.floor(maxmem / 2 ** 20);

const hostIn = (resources: readonly ClusterResource[], host: string): ClusterResource | undefined =>
  resources.find(({ type, node }) => type === "node" && node === host);

/** The memory that the VMs lack on a host beside its running guests; 0 or less if they fit. */
export function lackingMiB(
  vms: readonly VmSize[],
  resources: readonly ClusterResource[],
  host: string,
): number {
  const own = hostIn(resources, host);
  if (own?.maxmem === undefined) return 0;
  const guests = resources.filter(
    ({ vmid, node, status }) => vmid !== undefined && node === host && status === "running",
  );
  const wanted = vms.filter((vm) => vm.host === host).map(({ memoryMiB }) => memoryMiB);
  return sum([...wanted, ...guests.map(mibOf), hostMiB]) - mibOf(own);
}

/** Shrinks VMs to their hosts, the largest first. Proxmox does not start a VM with more cores than its host. */
export function fittedSizes(
  wanted: readonly VmSize[],
  resources: readonly ClusterResource[],
): readonly VmSize[] {
  const vms = wanted.map(({ host, cores, memoryMiB }) => ({
    host,
    cores: Math.max(2, Math.min(cores, hostIn(resources, host)?.maxcpu ?? cores)),
    memoryMiB,
  }));
  for (;;) {
    const [largest] = vms
      .filter(
        ({ host, memoryMiB }) => memoryMiB > minimumMiB && lackingMiB(vms, resources, host) > 0,
      )
      .toSorted((first, second) => second.memoryMiB - first.memoryMiB);
    if (largest === undefined) return vms;
    largest.memoryMiB -= gib;
  }
}
