import { GaleraDns, HybridCluster } from "hybrid";

const vps = { site: "vps", role: "controlplane", serverType: "cx33", localPathGiB: 20 } as const;

const cluster = new HybridCluster("demo", {
  settings: {
    cluster: { name: "demo" },
    network: { adminCidrs: ["203.0.113.7/32"] }, // yours
    sites: { vps: { location: "fsn1" } },
    nodes: ["vps-0", "vps-1", "vps-2"].map((name) => ({ name, ...vps })),
    certificates: { email: "ops@example.org" }, // yours
    dns: {
      nameServers: [
        { host: "ns1.example.org", node: "vps-0" },
        { host: "ns2.example.org", node: "vps-1" },
      ],
      zones: [{ name: "example.org" }], // yours
    },
  },
});

export const { nameServers, dsCommands } = new GaleraDns("demo-dns", { cluster });
