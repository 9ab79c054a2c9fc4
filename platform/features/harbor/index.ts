// @lazyImports
import type { Feature } from "../../plans/feature";
import { lazy } from "../../plans/lazy";
import { postgres } from "../postgres";
import { harborChart } from "./chart";
import { checkHarbor } from "./check";
import { harborConsequences } from "./consequences";
import { planHarbor } from "./plan";
import { type Harbor, harborSchema, refusals } from "./schema";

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
  check: lazy(() => checkHarbor),
  plan: lazy(() => planHarbor),
  consequences: lazy(() => harborConsequences),
};
