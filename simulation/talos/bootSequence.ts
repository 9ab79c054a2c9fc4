import { isDeepStrictEqual } from "node:util";
import type { Machine } from "../machine";
import { type MeshMember, reaches } from "../network/kubeSpan";
import type { Network } from "../network/network";
import { mountVolumes } from "../../config/model/storage/partitions";
import type { TalosFaults } from "./faults";
import { gpuModule } from "./node";
import type { InstalledMachine, Records, Service } from "./records";

const trustdPort = 50001;

/** The services that a machine waits for at each boot. */
export const allServices: readonly Service[] = ["apid", "kubelet", "etcd", "extensions"];

/** Without `/var`, or after a failure of `machine.files`, neither etcd nor the kubelet starts. */
export const startsServices = ({ disks, machines }: Records, { id }: Machine): boolean =>
  disks.get(id)?.errors["EPHEMERAL"] === undefined && machines.get(id)?.failure !== "files";

/** Mounts the volumes of a machine that starts, and retries failed ones. */
export function updateDisk({ disks }: Records, machine: Machine, record: InstalledMachine): void {
  const disk = disks.get(machine.id);
  if (record.isUp && Object.keys(disk?.errors ?? {}).length === 0) return;
  const next = mountVolumes(record.running.volumes, disk?.partitions ?? [], machine.diskMiB);
  if (!isDeepStrictEqual(disk, next)) disks.put(machine.id, next);
}

/** A worker has no key of the Talos authority, and keeps its certificate only in memory. */
const reachesTrustd = ({ machines }: Records, network: Network, worker: MeshMember): boolean =>
  machines.entries().some(([id, { running }]) => {
    const machine = network.machine(id);
    return (
      machine !== undefined &&
      running.role === "controlplane" &&
      running.clusterId === worker.clusterId &&
      reaches(network, worker, { machine, ...running }, trustdPort)
    );
  });

/** Starts the waiting services whose conditions are met. */
export function startServices(records: Records, network: Network, faults: TalosFaults): void {
  for (const [id, record] of records.machines.entries()) {
    const { running, etcd, waitsFor = [] } = record;
    const machine = network.machine(id);
    if (machine === undefined || !record.isUp || waitsFor.length === 0) continue;
    const isWorker = running.role === "worker";
    const { margin = -1, group = [] } = records.clusters.get(running.clusterId) ?? {};
    const starts: Readonly<Record<Service, boolean>> = {
      apid: !isWorker || reachesTrustd(records, network, { machine, ...running }),
      kubelet: startsServices(records, machine),
      etcd: isWorker || (margin >= 0 && group.includes(etcd?.memberId ?? "")),
      extensions:
        !faults.isPending("serviceWaits", machine.name) &&
        (machine.gpuCount > 0 || !running.kernelModules.includes(gpuModule)),
    };
    const waiting = waitsFor.filter((service) => !starts[service]);
    if (waiting.length < waitsFor.length)
      records.machines.put(id, { ...record, waitsFor: waiting });
  }
}
