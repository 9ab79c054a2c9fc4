// @lazyImports
import type { Feature, FeatureSecret } from "../../plans/feature";
import { lazy } from "../../plans/lazy";
import { checkMonitoring } from "./check";
import { privilegesIn } from "./collection/privileges";
import { definitions, metricsServer } from "./images";
import { planMonitoring } from "./plan";
import { type Monitoring, monitoringSchema, namespace, refusals, urlSecrets } from "./schema";

const inPlace = { kind: "in place" } as const;

const urlSecret = (name: keyof typeof urlSecrets, what: string): FeatureSecret<Monitoring> => ({
  key: urlSecrets[name],
  description: `Required with \`monitoring.alerts.${name}\`. ${what}`,
  switchedOnBy: `monitoring.alerts.${name}`,
  dummy: `https://${name}.invalid/dummy`,
  isNeeded: ({ alerts }) => alerts?.[name] === true,
});

const keys = ["hostname", "metricsMemoryMiB"].concat(
  ["email", "ntfy", "webhook", "heartbeat", "mute"].map((key) => `alerts.${key}`),
);
const shortens = { ...inPlace, note: "A lower number deletes older data." };
const grows = { ...inPlace, refusal: refusals.size };

/** Prometheus with its operator, Alertmanager, Loki, Grafana and metrics-server. */
export const monitoring: Feature<Monitoring> = {
  title: "Monitoring",
  schema: monitoringSchema,
  example: "hostname: grafana.example.org\nalerts: { ntfy: true, heartbeat: true }\n",
  charts: [metricsServer, definitions],
  usesCharts: ({ alertsOnly }) => alertsOnly !== true,
  privileges: privilegesIn(namespace),
  scrapesApps: true,
  secrets: [
    urlSecret("ntfy", "URL of the topic, such as `https://ntfy.sh/<random name>`."),
    urlSecret("webhook", "URL that receives the alerts."),
    urlSecret("heartbeat", "URL of a service that raises an alarm when the calls stop."),
  ],
  changes: {
    ...Object.fromEntries(keys.map((key) => [`monitoring.${key}`, inPlace])),
    ...Object.fromEntries(Object.values(urlSecrets).map((key) => [key, inPlace])),
    "monitoring.site": { kind: "refused", refusal: refusals.site },
    "monitoring.alertsOnly": { ...inPlace, note: "All volumes stay, with their data." },
    "monitoring.metricsDays": shortens,
    "monitoring.logsDays": shortens,
    "monitoring.metricsGiB": grows,
    "monitoring.logsGiB": grows,
  },
  check: lazy(() => checkMonitoring),
  plan: lazy(() => planMonitoring),
};
