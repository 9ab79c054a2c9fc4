import { HybridCluster, Vault } from "hybrid";

// Vault also needs the secrets `sealingCertificate` and `sealingPrivateKey`.
const cluster = new HybridCluster("demo", {
  settings: {
    cluster: { name: "demo" },
    network: { adminCidrs: ["203.0.113.7/32"] }, // yours
    sites: { vps: { location: "fsn1" } },
    nodes: [
      { name: "vps-0", site: "vps", role: "controlplane", serverType: "cx33", localPathGiB: 20 },
    ],
    certificates: { email: "ops@example.org" }, // yours
    vault: { storage: { backend: "raft", sizeGiB: 2 } },
  },
});

export const { backups } = new Vault("demo-vault", { cluster });
