import { type InstalledChart, size, vpsWorkload } from "./chart";

/** Copies secrets from Vault to Kubernetes Secrets. */
export const externalSecrets = {
  name: "external-secrets",
  source: "3.0.0, github.com/external-secrets/external-secrets",
  nextVersion: {
    oneMinorAtATime: true,
    needs: "Stores, secrets and generators in API versions that it still serves.",
  },
  release: "external-secrets",
  namespace: "external-secrets",
  chart: "oci://ghcr.io/external-secrets/charts/external-secrets",
  version: "3.0.0",
  timeoutSeconds: 600,
  // The release contains the CRDs.
  atomic: false,
  images: ["image", "webhook.image", "certController.image"],
  workloads: [
    vpsWorkload("external-secrets", "", {
      placementPaths: ["", "global"],
      replicas: { path: "replicaCount", default: 1, count: 2 },
      isSpread: true,
      strategy: "strategy",
      disruptionBudget: "podDisruptionBudget",
      size: size(20, 96, 224),
      ports: [8080, 8082],
    }),
    vpsWorkload("external-secrets-webhook", "webhook", {
      container: "webhook",
      placementPaths: ["webhook", "global"],
      hostNetwork: "webhook.hostNetwork",
      enabledBy: [{ path: "webhook.create", default: true }],
      replicas: { path: "webhook.replicaCount", default: 1 },
    }),
    vpsWorkload("external-secrets-cert-controller", "certController", {
      container: "cert-controller",
      placementPaths: ["certController", "global"],
      enabledBy: [{ path: "certController.create", default: true }],
      disabledBy: "webhook.certManager.enabled",
    }),
  ],
} as const satisfies InstalledChart;
