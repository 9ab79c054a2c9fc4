import { z } from "zod";
import { rootKeys } from "./values/rootKeys";
import { isPrivateHost } from "./values/privateHost";
import { cronSchedule, dnsLabel } from "./values/formats";

const expectedUrl = "an https:// URL, or an http:// URL with a private address";

/** Backups and the signatures of requests can be read on the way, so plain HTTP stays in a private network. */
const endpoint = z.url({ protocol: /^https?$/, error: expectedUrl, abort: true }).refine((text) => {
  const url = URL.parse(text);
  return url?.protocol === "https:" || isPrivateHost(url?.hostname ?? "");
}, expectedUrl);

/** The keys that every setting of a bucket has. `coreSecrets.ts` has the credentials. */
export const bucketKeys = {
  bucket: z
    .string()
    .regex(/^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$/, "the name of a bucket such as 'hybrid-backups'")
    .describe("Bucket of an S3 service."),
  endpoint: endpoint.describe("URL of the S3 service. `http://` only with a private address."),
  region: z.string().min(1).default("us-east-1").describe("Region of the bucket."),
  ...rootKeys,
};

export const retentionDays = z
  .int()
  .min(1)
  .max(3_650)
  .default(30)
  .describe("How long a backup is kept.");

export const verifyRuns = z
  .int()
  .min(0)
  .max(256)
  .optional()
  .describe(
    "Number of runs that together download and verify all stored data of volumes. With 0, a run checks only the index. Default: the runs of a month, so 31 with daily backups.",
  );

/** Bucket and schedule of one kind of backup. */
export const bucket = (defaults: { readonly prefix: string; readonly cron: string }) =>
  z.strictObject({
    ...bucketKeys,
    prefix: dnsLabel
      .default(defaults.prefix)
      .describe("Folder in the bucket, so that several clusters can share it."),
    cron: cronSchedule
      .default(defaults.cron)
      .describe("Schedule as a cron line of five fields, in UTC."),
    retentionDays,
  });

export type BucketSettings = z.infer<ReturnType<typeof bucket>> & {
  /** It follows from `hybrid:backup`. Its `prefix` then has two parts. */
  readonly isFilled?: true;
};
