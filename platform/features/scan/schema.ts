import { z } from "zod";
import { cronSchedule } from "../../../config/sections/values/formats";

/** Of the feature, and the name of its CronJob. */
export const namespace = "scan";

/** The severities of Nuclei that can fail a scan, from the lowest. */
export const severities = ["low", "medium", "high", "critical"] as const;

export const scanSchema = z
  .strictObject({
    schedule: cronSchedule.default("0 4 * * 0").describe("When it scans, as a cron line in UTC."),
    severity: z
      .enum(severities)
      .default("medium")
      .describe("The lowest severity that is reported."),
    ignore: z
      .array(z.string().regex(/^[A-Za-z0-9][\w-]*$/, "the id of a template such as 'git-config'"))
      .default([])
      .describe("Ids of templates that do not run, for findings that you accept."),
    templates: z
      .string()
      .regex(/^v\d+\.\d+\.\d+$/, "a release of nuclei-templates such as 'v10.5.7'")
      .optional()
      .describe("Release of nuclei-templates. Default: the one that this release pins."),
  })
  .describe(
    "A weekly check of the cluster's own host names for known vulnerabilities (docs/features/monitoring.md#scan-your-host-names).",
  );

export type Scan = z.infer<typeof scanSchema>;
