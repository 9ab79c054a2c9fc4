import type { ClusterSettings } from "hybrid";

// The production cluster: two VPS in Hillsboro and VMs at home. First edit the lines marked "yours".

const vps = { site: "vps", role: "controlplane", serverType: "cpx31", localPathGiB: 40 } as const;

export const settings: ClusterSettings = {
  cluster: { name: "prod" },
  network: { adminCidrs: ["203.0.113.7/32"] }, // yours: the public address of your connection
  sites: {
    vps: { location: "hil" },
    home: {
      lanCidr: "10.2.0.0/16", // yours, as all of this site
      gateway: "10.2.0.1",
      nameservers: ["10.2.0.1"],
      proxmox: { endpoint: "https://10.2.0.2:8006/", node: "atlas" },
    },
  },
  // Galera and Vault run on the three nodes with `localPathGiB`.
  nodes: [
    { ...vps, name: "vps-0" },
    { ...vps, name: "vps-1" },
    {
      name: "home-cp-0",
      site: "home",
      role: "controlplane",
      address: "10.2.1.1",
      vmId: 2101,
      cores: 4,
      memoryMiB: 8192,
    },
    {
      name: "home-worker-0",
      site: "home",
      role: "worker",
      address: "10.2.2.1",
      vmId: 2201,
      cores: 8,
      memoryMiB: 16384,
      systemDiskGiB: 128,
      localPathGiB: 40,
    },
  ],
  certificates: { email: "ops@example.org" }, // yours
  gateway: { hostnames: ["ai.example.org"] }, // yours, as all names in example.org
  dns: {
    nameServers: [
      { host: "ns1.example.org", node: "vps-0" },
      { host: "ns2.example.org", node: "vps-1" },
    ],
    zones: [{ name: "example.org" }],
  },
  inference: {
    hostname: "ai.example.org",
    memoryMiB: 16384,
    models: [{ name: "qwen3:14b", weightsMiB: 8871, cacheKiBPerToken: 160 }],
  },
  // Yours: docs/operate/backups.md
  backup: { bucket: "my-backups", endpoint: "https://fsn1.your-objectstorage.com", region: "fsn1" },
  apps: [
    {
      name: "notes",
      image: "nginxinc/nginx-unprivileged:1.29.1",
      site: "home",
      port: 8080,
      user: 101,
      hostname: "notes.example.org",
      volumes: { "/usr/share/nginx/html": 10 },
    },
  ],
};
