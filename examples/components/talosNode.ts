import { HybridCluster, TalosNode } from "hybrid";

const cluster = new HybridCluster("demo", {
  settings: {
    cluster: { name: "demo" },
    network: { adminCidrs: ["203.0.113.7/32"] }, // yours
    sites: { vps: { location: "fsn1" } },
    nodes: [
      { name: "vps-0", site: "vps", role: "controlplane", serverType: "cx33", localPathGiB: 20 },
    ],
    certificates: { email: "ops@example.org" }, // yours
  },
});

// A worker that is not in `settings.nodes`, such as one that your own component adds.
const worker = new TalosNode("build-0", {
  cluster,
  node: { name: "build-0", site: "vps", role: "worker", serverType: "cx33" },
});

export const { address } = worker;
