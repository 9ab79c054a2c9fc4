import { HybridCluster } from "hybrid";

// The two Hetzner tokens come from the stack's configuration, unless you pass `secrets`.
const cluster = new HybridCluster("demo", {
  settings: {
    cluster: { name: "demo" },
    network: { adminCidrs: ["203.0.113.7/32"] }, // yours: the public address of your connection
    sites: { vps: { location: "fsn1" } },
    nodes: [
      { name: "vps-0", site: "vps", role: "controlplane", serverType: "cx33", localPathGiB: 20 },
    ],
    certificates: { email: "ops@example.org" }, // yours
  },
});

export const { kubeconfig, talosconfig, installers } = cluster;
