import { type AppSettings, appSchema } from "../section";
import type { App } from "./app";

/* An entry with `workloads: external` leaves its pods to Git or Helm. Its objects avoid the names that a chart gives its own. */

type Labels = Readonly<Record<string, string>>;

export const isExternal = ({ workloads }: Pick<App, "workloads">): boolean =>
  workloads === "external";

/** The keys of the core that need no pods of the program. */
const externalKeys: ReadonlySet<string> = new Set<keyof AppSettings>([
  "access",
  "calls",
  "egress",
  "env",
  "grpcPort",
  "hostname",
  "memoryLimitMiB",
  "memoryMiB",
  "metrics",
  "name",
  "podSecurity",
  "port",
  "ports",
  "pullSecret",
  "routes",
  "secrets",
  "selector",
  "site",
  "smtp",
  "workloads",
]);

/** The keys of an entry that need pods of the program. */
export const keysOfPods = (entry: AppSettings): readonly string[] =>
  Object.entries(entry).flatMap(([key, value]) =>
    value !== undefined && key in appSchema.shape && !externalKeys.has(key) ? key : [],
  );

/** An entry without those keys, which the checks refuse. Most charts do not meet the standard `restricted`. */
export const withoutPods = (entry: AppSettings): AppSettings => ({
  ...entry,
  ...Object.fromEntries(keysOfPods(entry).map((key) => [key, undefined])),
  podSecurity: entry.podSecurity ?? "baseline",
});

/** The Secret with the variables of an entry without pods. */
export const variablesSecret = "hybrid-env";

/** Selects the pods that serve its ports. */
export const podLabelsOf = ({ name, selector }: Pick<App, "name" | "selector">): Labels =>
  selector ?? { "app.kubernetes.io/name": name };

/** The Deployment that runs a feature's proxy in front of external pods. */
export const externalProxy = {
  name: "hybrid-proxy",
  labels: { "hybrid.cluster/role": "proxy" },
  /** The Service of the pods behind it. */
  upstream: "hybrid-upstream",
} as const;

/** Selects the pods that get its HTTP requests first. */
export const frontLabelsOf = (app: App): Labels =>
  isExternal(app) && app.extension?.proxy !== undefined ? externalProxy.labels : podLabelsOf(app);

/** The Service of these pods, with port 80. */
export const serviceOf = (app: Pick<App, "name" | "workloads">): string =>
  isExternal(app) ? "hybrid-http" : app.name;

/** The host at which other applications reach its HTTP port, as port 80. */
export const hostOf = (app: Pick<App, "name" | "workloads">): string =>
  `${serviceOf(app)}.${app.name}`;

/** The same for its other ports. */
export const portsHostOf = (app: App): string =>
  isExternal(app) && app.extension?.proxy !== undefined
    ? `${externalProxy.upstream}.${app.name}`
    : hostOf(app);

/** Where a feature's proxy sends the requests. */
export const upstreamOf = (app: App): string =>
  isExternal(app)
    ? `http://${externalProxy.upstream}.${app.name}.svc`
    : `http://127.0.0.1:${String(app.port)}`;
