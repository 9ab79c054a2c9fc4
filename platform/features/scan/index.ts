// @lazyImports
import type { Feature } from "../../plans/feature";
import { lazy } from "../../plans/lazy";
import { planScan } from "./plan";
import { type Scan, scanSchema } from "./schema";

const inPlace = { kind: "in place" } as const;

/** Nuclei as a CronJob. It has no key for targets: they are the routes of the Gateway. */
export const scan: Feature<Scan> = {
  title: "Scan",
  schema: scanSchema,
  example: 'schedule: "0 4 * * 0"\n',
  charts: [],
  changes: {
    "scan.schedule": inPlace,
    "scan.severity": inPlace,
    "scan.ignore": inPlace,
    "scan.templates": inPlace,
  },
  plan: lazy(() => planScan),
};
