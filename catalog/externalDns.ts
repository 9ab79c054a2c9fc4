import { certManager } from "./certManager";
import { type InstalledChart, size, vpsWorkload } from "./chart";

/** Creates DNS records for HTTP routes. */
export const externalDns = {
  name: "external-dns",
  source: "1.22.0, kubernetes-sigs.github.io/external-dns",
  nextVersion: {
    hasCrdsDirectory: true,
    needs: "The same owner ID and format of its TXT records, or it stops updating its records.",
  },
  release: "external-dns",
  namespace: "dns",
  chart: "external-dns",
  repository: "https://kubernetes-sigs.github.io/external-dns/",
  version: "1.22.0",
  timeoutSeconds: 600,
  atomic: true,
  images: ["image"],
  defaults: { deploymentStrategy: { type: "Recreate" } },
  workloads: [
    vpsWorkload("external-dns", "", {
      replicas: { path: "replicaCount", default: 1 },
      strategy: "deploymentStrategy",
      size: size(20, 64, 128),
      ports: [7979],
    }),
  ],
} as const satisfies InstalledChart;

/**
 * The release for the zones at a provider: one ExternalDNS has one provider. It shares the provider's secret
 * with cert-manager.
 */
export const providerExternalDns = {
  ...externalDns,
  release: "external-dns-provider",
  namespace: certManager.namespace,
} as const satisfies InstalledChart;
