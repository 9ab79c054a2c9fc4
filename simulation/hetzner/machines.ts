import { hetznerDiskGiB } from "../../config/model/storage/systemDisk";
import { serverTypes } from "../../config/sections/values/serverTypes";
import type { MachineVendor } from "../machine";
import type { Store } from "../store";
import { HetznerCloud } from "./cloud";
import { firewallsAllow } from "./firewalls";
import { machineIdOf } from "./serverActions";

export function hetznerMachines(store: Store): MachineVendor {
  const cloud = new HetznerCloud(store);
  return {
    machines: () => {
      const addresses = cloud.all("primary_ip");
      return cloud.all("server").map((server) => {
        const { cores, memoryGiB } = serverTypes[server.serverType as keyof typeof serverTypes];
        return {
          id: machineIdOf(server),
          site: "vps",
          name: server.name,
          location: server.location,
          addresses: addresses
            .filter(({ assigneeId }) => assigneeId === server.id)
            .map(({ ip }) => ip),
          isPoweredOn: server.status === "running",
          cpuCount: cores,
          memoryMiB: memoryGiB * 1024,
          diskMiB: Math.floor(hetznerDiskGiB(server.primaryDiskGiB) * 1024),
          gpuCount: 0,
          providerId: `hcloud://${server.id}`,
        };
      });
    },
    firewallAllows: ({ id }, packet) => {
      const server = cloud.all("server").find((candidate) => machineIdOf(candidate) === id);
      return server !== undefined && firewallsAllow(cloud, server.id, packet);
    },
  };
}
