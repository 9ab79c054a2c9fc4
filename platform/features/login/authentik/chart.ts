import { type InstalledChart, size, vpsWorkload } from "../../../../catalog/chart";
import { authentikPods } from "../requests";

export const image = {
  repository: "ghcr.io/goauthentik/server",
  // renovate: datasource=docker depName=ghcr.io/goauthentik/server
  tag: "2026.8.7",
} as const;

const part = (name: string) => ({
  container: name,
  placementPaths: [name, "global"],
  labels: { "app.kubernetes.io/component": name },
  strategy: `${name}.deploymentStrategy`,
  enabled: true,
});

export const serverName = "authentik-server";

/** Server and worker of Authentik. All their data is in PostgreSQL. */
export const authentik = {
  name: "authentik",
  source: "2026.8.0, charts.goauthentik.io",
  nextVersion: {
    needs:
      "The same release in `image`. Skip no release such as 2026.11: Authentik refuses that. Compare the blueprints and the API calls with its release notes.",
  },
  release: "authentik",
  namespace: authentikPods.namespace,
  chart: "authentik",
  repository: "https://charts.goauthentik.io",
  version: "2026.8.0",
  timeoutSeconds: 900,
  // An older Authentik does not start on a migrated database.
  atomic: false,
  isRestricted: true,
  images: ["global.image"],
  workloads: [
    vpsWorkload(serverName, "server", {
      ...part("server"),
      // Pages of the administration take more than 1 GiB.
      size: { ...size(50, 512, 2_048), peakMiB: 1_024 },
      ports: [authentikPods.port, 9443, 9300],
      replicas: { path: "server.replicas", default: 1, count: 2 },
      isSpread: true,
    }),
    vpsWorkload("authentik-worker", "worker", {
      ...part("worker"),
      size: size(50, 448, 896),
      ports: [9000, 9300],
      replicas: { path: "worker.replicas", default: 1 },
    }),
  ],
} as const satisfies InstalledChart;
