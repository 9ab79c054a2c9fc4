import { GpuInference, HybridCluster, Vault } from "hybrid";

const vm = { site: "home", cores: 8, systemDiskGiB: 128 } as const;
// Yours: docs/features/inference.md shows how to read them.
const gpu = {
  pciPath: "0000:01:00",
  deviceId: "10de:2b85",
  subsystemId: "1043:8a30",
  iommuGroup: 14,
};

const cluster = new HybridCluster("demo", {
  settings: {
    cluster: { name: "demo" },
    sites: {
      home: {
        lanCidr: "10.2.0.0/16", // yours, as all of this site
        gateway: "10.2.0.1",
        nameservers: ["10.2.0.1"],
        proxmox: { endpoint: "https://10.2.0.2:8006/", node: "pve" },
      },
    },
    nodes: [
      {
        ...vm,
        name: "cp-0",
        role: "controlplane",
        address: "10.2.1.1",
        vmId: 2101,
        memoryMiB: 16384,
        localPathGiB: 20,
        workloads: true,
      },
      {
        ...vm,
        name: "gpu-0",
        role: "worker",
        address: "10.2.2.1",
        vmId: 2201,
        memoryMiB: 32768,
        gpu,
      },
    ],
    certificates: { email: "ops@example.org" }, // yours
    gateway: { hostnames: ["ai.example.org"] }, // yours
    dns: { target: "home.example.net" }, // yours: the public name of your router
    inference: { hostname: "ai.example.org" },
  },
});
const vault = new Vault("demo-vault", { cluster });

export const { url } = new GpuInference("demo-inference", { cluster, vault });
