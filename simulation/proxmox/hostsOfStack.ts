import { proxmoxHosts } from "../../config/model/nodes/proxmoxHosts";
import { allNodes } from "../../config/model/nodes/allNodes";
import { hostOf, isVm } from "../../config/model/nodes/topology";
import type { Settings } from "../../config/sections/settings";
import { changeSetting, setting } from "../settings";
import type { Store } from "../store";
import { atlas, type Datastore, defaultCores, hostsSetting, type ProxmoxHost } from "./home";
import { ownerPrivilegesSetting, ownerPrivilegesWithHa } from "./permissions";

type Proxmox = Settings["sites"]["home"]["proxmox"];

/** A stack file does not state which datastores are shared. Here, all are but those named `local…`. */
function datastoresOf(proxmox: Proxmox): readonly Datastore[] {
  const { imageDatastore, diskDatastore, volumeDatastore, moreVolumeDatastores } = proxmox;
  const ofDisks = [diskDatastore, volumeDatastore, ...Object.values(moreVolumeDatastores)];
  return [...new Set([imageDatastore, ...ofDisks])].map((id) => {
    const hasFiles = id === imageDatastore;
    const isLocal = id.startsWith("local");
    return {
      id,
      ...(isLocal
        ? { type: hasFiles ? "dir" : "zfspool" }
        : { type: hasFiles ? "cephfs" : "rbd", isShared: true }),
      contents: [
        ...(hasFiles ? (["iso", "import"] as const) : []),
        ...(ofDisks.includes(id) ? (["images"] as const) : []),
      ],
      // A stack file does not state the size either, and its volumes must fit.
      sizeGiB: 100_000,
    };
  });
}

type Cluster = Pick<Settings, "nodes" | "addedWorkers" | "sites">;

/** The hosts that a stack file names, with its bridge, its datastores and the GPUs of their VMs. */
export function hostsOfStack(settings: Cluster): readonly ProxmoxHost[] {
  const { sites } = settings;
  const vms = allNodes(settings).filter(isVm);
  const on = (host: string): typeof vms => vms.filter((vm) => hostOf(vm, sites) === host);
  return proxmoxHosts({ nodes: vms, sites }).map((name) => ({
    name,
    memoryMiB: Math.max(
      atlas.memoryMiB,
      on(name).reduce((sum, { memoryMiB }) => sum + memoryMiB, 0),
    ),
    cores: Math.max(defaultCores, ...on(name).map(({ cores }) => cores)),
    bridges: [sites.home.proxmox.bridge],
    pciDevices: on(name).flatMap(({ gpu }) => {
      if (gpu === undefined) return [];
      const { pciPath: path, deviceId: id, subsystemId, iommuGroup } = gpu;
      return [{ path, id, subsystemId, iommuGroup }];
    }),
    datastores: datastoresOf(sites.home.proxmox),
  }));
}

/** Gives a world the hosts and the role that a stack file needs. The hosts of an earlier call stay. */
export function setUpProxmox(world: Store, settings: Cluster): void {
  const hosts = hostsOfStack(settings);
  if (hosts.length === 0) return;
  const earlier = setting<readonly ProxmoxHost[]>(world, hostsSetting, []);
  const others = earlier.filter(({ name }) => !hosts.some((host) => host.name === name));
  changeSetting(world, hostsSetting, [...hosts, ...others]);
  if (settings.sites.home.proxmox.ha) {
    changeSetting(world, ownerPrivilegesSetting, ownerPrivilegesWithHa);
  }
}
