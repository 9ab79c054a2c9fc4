import { z } from "zod";
import { dnsName } from "../../../config/sections/values/formats";
import { numbers, spelt } from "../../../config/sections/values/spellings";

const address = z.email("an e-mail address");
const gib = () => spelt(z.int().min(5).max(10_000), numbers("GiB"));
const days = z.int().min(1).max(3_650);

const alerts = z.strictObject({
  email: z
    .union([address, z.array(address).min(1)], "an e-mail address or a list of them")
    .optional()
    .describe("Recipients. Needs `hybrid:smtp`."),
  ntfy: z
    .boolean()
    .optional()
    .describe("Sends to the ntfy topic in the secret `hybrid:monitoringNtfyUrl`."),
  webhook: z
    .boolean()
    .optional()
    .describe("Posts Alertmanager's JSON to the secret `hybrid:monitoringWebhookUrl`."),
  heartbeat: z
    .boolean()
    .optional()
    .describe("Calls the secret `hybrid:monitoringHeartbeatUrl` every two minutes."),
  mute: z.array(z.string().trim()).optional().describe("Names of alerts that are not sent."),
});

export const monitoringSchema = z
  .strictObject({
    hostname: dnsName
      .optional()
      .describe("Host name of Grafana. Without it, use `kubectl port-forward`."),
    alerts: alerts.prefault({}).describe("Where alerts go."),
    alertsOnly: z
      .boolean()
      .optional()
      .describe("Installs only what the alerts need: no Grafana, no logs and no operator."),
    site: z
      .enum(["vps", "home"])
      .optional()
      .describe("Site of the data. Default: `home` if a home node runs workloads, else `vps`."),
    metricsDays: days.default(30).describe("How long metrics are kept, unless their volume fills."),
    metricsGiB: gib().default(10).describe("Size of the volume of the metrics."),
    metricsMemoryMiB: z
      .int()
      .min(128)
      .max(65_536)
      .optional()
      .describe(
        "Memory request of Prometheus. Default: 512, or 160 with `alertsOnly`. The limit is three times as high. A target of a monitor can have 40 series for each MiB.",
      ),
    logsDays: days.default(7).describe("How long logs are kept."),
    logsGiB: gib().default(10).describe("Size of the volume of the logs."),
  })
  .describe("Metrics, logs, dashboards and alerts in the cluster (docs/features/monitoring.md).");

export type Monitoring = z.infer<typeof monitoringSchema>;

/** The ways on which an alert reaches a person. */
export const receiversOf = ({ alerts }: Pick<Monitoring, "alerts">): readonly string[] =>
  (["email", "ntfy", "webhook"] as const).filter((key) => Boolean(alerts[key]));

export const namespace = "monitoring";
export const nodePort = 9100;

/** The secret with the URL of each receiver. */
export const urlSecrets = {
  ntfy: "monitoringNtfyUrl",
  webhook: "monitoringWebhookUrl",
  heartbeat: "monitoringHeartbeatUrl",
} as const;

const steps = "start with empty volumes (docs/features/monitoring.md#switch-it-off)";

export const refusals = {
  site: { reason: "volumes stay at their site", steps },
  size: { when: "a lower value", reason: "a volume cannot shrink", steps },
} as const;
