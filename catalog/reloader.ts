import { type InstalledChart, size, vpsWorkload } from "./chart";

/** Restarts pods after a change of their Secrets or ConfigMaps. */
export const reloader = {
  name: "reloader",
  source: "2.2.21, github.com/stakater/Reloader",
  nextVersion: { needs: "Its `appVersion` in tools/go/reloader/go.mod, and the drill `reloader`." },
  release: "reloader",
  namespace: "kube-system",
  chart: "oci://ghcr.io/stakater/charts/reloader",
  version: "2.2.21",
  timeoutSeconds: 600,
  atomic: true,
  images: ["image"],
  workloads: [
    vpsWorkload("reloader", "reloader.deployment", {
      placement: "any",
      replicas: { path: "reloader.deployment.replicas", default: 1, count: 1 },
      size: size(20, 96, 256),
      ports: [9090],
    }),
  ],
} as const satisfies InstalledChart;
