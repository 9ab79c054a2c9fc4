// @lazyImports
import type { Feature } from "../../plans/feature";
import { lazy } from "../../plans/lazy";
import { checkSite } from "../../plans/siteCheck";
import { connectApp, planBuckets } from "./plan";
import { appBucketSchema, type BucketKey, type Buckets, bucketsSchema, refusals } from "./schema";

const restarts = { kind: "in place", note: "SeaweedFS restarts." } as const;

/** SeaweedFS, with a bucket for each application that asks for one, and buckets for tenants. */
export const buckets: Feature<Buckets, BucketKey> = {
  title: "Buckets",
  schema: bucketsSchema,
  example: "hostname: buckets.example.org\n",
  charts: [],
  role: "implied provider",
  appKeys: { bucket: appBucketSchema },
  changes: {
    "buckets.hostname": restarts,
    "buckets.memoryMiB": restarts,
    "buckets.sizeGiB": { kind: "in place", refusal: refusals.sizeGiB },
    "buckets.site": { kind: "refused", refusal: refusals.site },
    "apps[].bucket": { ...restarts, note: `${restarts.note} A removed bucket keeps its data.` },
  },
  check: ({ site }, core) => checkSite("buckets.site", site, core),
  plan: lazy(() => planBuckets),
  extendApp: lazy(() => connectApp),
};
