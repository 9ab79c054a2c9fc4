import { type JsonObject, textAt } from "../../base/json";

/* The objects that deleted expired backups in earlier releases, as a state has them until its next deployment. */

/** What a deployed object does with the backups of a setting. */
export interface ExpiringJob {
  readonly retentionDays: number;
  /** `<bucket>/<prefix>`; empty if it is unknown. */
  readonly folder: string;
}

interface Form {
  readonly urn: RegExp;
  /** Finds a number and its unit, `d` or `h`, in the JSON of its `spec`. */
  readonly retention: RegExp;
  readonly folder: (spec: JsonObject) => string;
}

const found = (pattern: RegExp) => (spec: JsonObject) =>
  pattern.exec(JSON.stringify(spec))?.[1] ?? "";

/** By the path of the setting. */
const forms: Readonly<Record<string, Form>> = {
  // Up to 0.3.0: a backup of mariadb-operator.
  "dns.backup": {
    urn: /:GaleraDns\$.*Backup::/,
    retention: /"maxRetention":"(\d+)([hd])/,
    folder: (spec) =>
      ["bucket", "prefix"].map((key) => textAt(spec, "storage", "s3", key)).join("/"),
  },
  // 0.2.0 and 0.3.0: the CronJob of each application.
  appBackups: {
    urn: /:App\$.*:CronJob::.*-backup$/,
    retention: /restic forget [^"]*--keep-within (\d+)(d)/,
    folder: found(/"s3:https?:\/\/[^/"]+\/([^"]+)\/[^/"]+"/),
  },
  // 0.3.0 to 0.5.0: the plugin of Barman.
  "postgres.backup": {
    urn: /:feature:postgres\$.*:ObjectStore::/,
    retention: /"retentionPolicy":"(\d+)(d)/,
    folder: found(/"s3:\/\/([^"]+)"/),
  },
};

/** @param path of the setting @returns undefined if the resource is no such object */
export function earlierExpiringJob(
  path: string,
  urn: string,
  spec: JsonObject,
): ExpiringJob | undefined {
  const form = forms[path];
  if (!form?.urn.test(urn)) return undefined;
  const [, number, unit] = form.retention.exec(JSON.stringify(spec)) ?? [];
  if (number === undefined) return undefined;
  return { retentionDays: Number(number) / (unit === "h" ? 24 : 1), folder: form.folder(spec) };
}
