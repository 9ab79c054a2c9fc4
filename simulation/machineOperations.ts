import type { Caller, MachineOperations } from "./machineApi/operations";
import { machineVendors } from "./machineVendors";
import { mountsOf, wipeDevices } from "./own/disks";
import { hardwareResources } from "./own/hardware";
import { allOwnMachines, ownMachineId, ownMachines } from "./own/machines";
import { Store } from "./store";
import { bootedSystem } from "./talos/bootedSystem";
import { connect, type Target } from "./talos/connection";
import { MachineApi } from "./talos/machineApi";
import { recordsOf } from "./talos/records";
import { rpcError } from "./talos/rpcError";
import { MachineUpgrades } from "./talos/upgrades";

/** Operations of the Talos API on the machines of a simulated world. */
export function machineOperations(
  directory: string,
): Omit<MachineOperations, "etcdSnapshot" | "peers"> {
  const store = new Store(directory);
  const api = new MachineApi(store, machineVendors(store));
  const upgrades = new MachineUpgrades(store, machineVendors(store));
  const target = ({ endpoint, node, certificatePem }: Caller): Target => {
    // The TLS handshake has verified the client against the cluster's authority.
    const [found] = recordsOf(store).clusters.entries();
    const own = allOwnMachines(store).find(({ address }) => address === endpoint);
    const record = own && recordsOf(store).machines.get(ownMachineId(own));
    const [reset] = found
      ? []
      : recordsOf(store)
          .machines.entries()
          .filter(([, machine]) => machine.wasReset);
    const client = {
      caCertificate:
        (record ?? reset?.[1])?.running.osAuthority ?? found?.[1].keys.talos.cert ?? "",
      clientCertificate: Buffer.from(certificatePem).toString("base64"),
      clientKey: "",
    };
    return { endpoint, node, client };
  };
  /** The existing machine of a request, if it is one. */
  const ownOf = (caller: Caller) => {
    const { machine, record } = connect(store, machineVendors(store), target(caller));
    const own = ownMachines(store).get(machine.id);
    return { own, running: record?.running, inMaintenance: record ? undefined : own };
  };
  return {
    boot: (caller) => ownOf(caller).inMaintenance?.boot ?? upgrades.boot(target(caller)),
    stage: (caller) => (ownOf(caller).inMaintenance ? "maintenance" : api.stage(target(caller))),
    hardware: (caller, type) => {
      const { own, running } = ownOf(caller);
      return own && hardwareResources(own, running)[type.replace(/\.talos\.dev$/, "")];
    },
    system: (caller) => {
      const { machine, record } = connect(store, machineVendors(store), target(caller));
      const configurations = recordsOf(store).configurations.get(machine.id);
      return record && configurations && bootedSystem(machine, record, configurations);
    },
    volumeDirectories: (caller, root) => {
      const { own, running } = ownOf(caller);
      const mount = own && mountsOf(own, running).find(({ target: path }) => path === root);
      return mount && (mount.partition.directories ?? []);
    },
    wipe: (caller, devices) => {
      store.transaction(() => {
        const { own, running } = ownOf(caller);
        if (!own) throw rpcError("FailedPrecondition", "blockdevice is in use");
        wipeDevices(store, own, devices, running);
      });
    },
    mountedVolumes: (caller) => {
      const { machine } = connect(store, machineVendors(store), target(caller));
      return Object.keys(recordsOf(store).mounts.get(machine.id) ?? {});
    },
    hasEtcdData: (caller) => api.hasEtcdData(target(caller)),
    pull: (caller, image) => {
      upgrades.pull(target(caller), image);
    },
    install: (caller, image) => {
      upgrades.install(target(caller), image);
    },
    upgrade: (caller, image) => {
      upgrades.upgrade(target(caller), image);
    },
    reboot: (caller) => {
      upgrades.reboot(target(caller));
    },
    rollback: (caller) => {
      upgrades.rollback(target(caller));
    },
    reset: (caller, options) => {
      api.reset(target(caller), options);
    },
    removeMember: (caller, memberId) => {
      api.removeEtcdMember(target(caller), memberId);
    },
  };
}
