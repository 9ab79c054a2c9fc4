import type { EnabledSection } from "../../plans/feature";
import type { Dashboard } from "./dashboards/dashboard";

/* What other features bring to the monitoring. Their plans have `asks: monitored({ … }, enabled)`. */

declare module "../../../config/model/plans/plan" {
  interface Requests {
    readonly monitoring: MonitoringRequest;
    readonly telemetry: MonitoringRequest;
  }
}

/** The metrics of a job that are stored. Each series costs memory. */
export interface Collected {
  /** The label `job`. */
  readonly job: string;
  /** The names that alerts and dashboards may use. Others are dropped, unless `keepsAll` is set. */
  readonly metrics: readonly string[];
  readonly keepsAll?: true | undefined;
  /** With its query, if it has one. Default: `/metrics`. */
  readonly path?: string;
  /** The certificate is not verified. */
  readonly isTls?: true;
}

/** Pods that serve metrics. Their series get the labels `namespace`, `pod` and `node`. */
export interface Target extends Collected {
  readonly namespace: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly port: number;
  /** The metrics describe other objects, and have these labels themselves. */
  readonly hasOwnLabels?: true;
  /** A scrape with more series fails. */
  readonly sampleLimit?: number;
}

/** The headings of docs/runbooks/alerts.md. */
export const alertNames = [
  "SiteDown",
  "NodeDown",
  "NodeNotReady",
  "NodeMemoryLow",
  "LinkSlow",
  "TunnelDown",
  "QuorumAtRisk",
  "EtcdFillsUp",
  "DiskFillsUp",
  "VolumeFillsUp",
  "CertificateExpires",
  "CertificateNotReady",
  "SecretNotSynchronized",
  "BackupFailed",
  "BackupTooOld",
  "PodRestarts",
  "WorkloadDown",
  "HostnameDown",
  "GatewayConfigRejected",
  "GpuGone",
  "ModelServerWithoutGpu",
  "PostgresDown",
  "PostgresConnectionsHigh",
  "WalArchiveBehind",
  "ScanFailed",
  "PrometheusDown",
  "MetricsMissing",
  "MonitorRejected",
  "AlertsNotDelivered",
] as const;

/** An alerting rule. Several rules can have one name. */
export interface Alert {
  readonly name: (typeof alertNames)[number];
  readonly expr: string;
  /** How long the expression must hold. */
  readonly minutes: number;
  readonly severity: "critical" | "warning";
  /** One sentence, as a template of Prometheus. */
  readonly summary: string;
  readonly labels?: Readonly<Record<string, string>>;
}

export interface MonitoringRequest {
  readonly targets?: readonly Target[];
  readonly alerts?: readonly Alert[];
  /** Host names that must answer. Those of `routes` are not added by themselves. */
  readonly hostnames?: readonly string[];
  readonly dashboards?: readonly Dashboard[];
}

/**
 * The request to each way of monitoring that is on. `hybrid:telemetry` uses only targets and host names.
 *
 * @param enabled the last argument of `plan`
 */
export const monitored = (
  request: MonitoringRequest,
  enabled: readonly EnabledSection[] | undefined,
): Partial<Record<"monitoring" | "telemetry", readonly MonitoringRequest[]>> =>
  Object.fromEntries(
    (enabled ?? [])
      .filter(({ key }) => key === "monitoring" || key === "telemetry")
      .map(({ key }) => [key, [request]]),
  );

/** An upper bound of the hours between two runs of a cron line. */
export function periodHours(cron: string): number {
  const [day, month, weekday] = cron
    .split(" ")
    .slice(2)
    .map((field) => !/^[*?]$/.test(field));
  if (month) return 24 * 366;
  if (weekday) return 24 * 7;
  if (day) return 24 * 62;
  return 24;
}

/** Time for a run that is late, or slow. */
const graceHours = 6;

/**
 * @param backup names the data in the message, and may be a template
 * @param newest expression with the time of the newest backup, or with that of the start if there is none
 */
export const backupTooOld = (backup: string, newest: string, cron: string): Alert => ({
  name: "BackupTooOld",
  expr: `time() - (${newest}) > ${periodHours(cron) + graceHours} * 3600`,
  minutes: 60,
  severity: "critical",
  summary: `No backup of ${backup} for {{ $value | humanizeDuration }}.`,
  labels: { backup },
});

/** @param failed expression with a series for each backup whose last run has failed */
export const backupFailed = (backup: string, failed: string): Alert => ({
  name: "BackupFailed",
  expr: failed,
  minutes: 5,
  severity: "warning",
  summary: `The last backup of ${backup} has failed.`,
  labels: { backup },
});

/** @param healthy expression with the number of healthy members */
export const quorumAtRisk = (service: string, healthy: string, members: number): Alert[] =>
  members < 3
    ? []
    : [
        {
          name: "QuorumAtRisk",
          expr: `(${healthy}) <= ${Math.floor(members / 2) + 1}`,
          minutes: 15,
          severity: "critical",
          summary: `${service} has {{ $value }} of ${members} members, and tolerates no further failure.`,
          labels: { service },
        },
      ];
