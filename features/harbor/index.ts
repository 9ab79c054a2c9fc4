import type { Feature } from "../../config/features/feature";
import { removalFix } from "../../config/fix";
import { topologyOf } from "../../config/planning/topology";
import { postgres } from "../postgres";
import { harborChart } from "./chart";
import { planHarbor, refusals } from "./plan";
import { type Harbor, harborSchema } from "./schema";

/** Harbor, with a proxy project for each upstream of the nodes. */
export const harbor: Feature<Harbor> = {
  title: "Harbor",
  schema: harborSchema,
  example: "hostname: harbor.example.org\n",
  charts: [harborChart],
  needs: [postgres],
  changes: {
    "harbor.hostname": { kind: "in place", note: "The names of its images change." },
    "harbor.scanner": { kind: "in place" },
    "harbor.sizeGiB": { kind: "in place", refusal: refusals.sizeGiB },
    "harbor.site": { kind: "refused", refusal: refusals.site },
  },
  check: ({ site }, core) => {
    if (site === undefined || core.nodes === undefined) return [];
    const { core: coreSite, bulkSite } = topologyOf(core);
    if (site === coreSite || site === bulkSite) return [];
    const message = `expected a site with a node that runs workloads, got "${site}"`;
    return [{ path: "harbor.site", message, ...removalFix("harbor.site") }];
  },
  plan: planHarbor,
};
