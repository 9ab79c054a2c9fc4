// @lazyImports
import type { Feature } from "../../plans/feature";
import { lazy } from "../../plans/lazy";
import { editFix } from "../../../config/problems/fix";
import { formatValue } from "../../../config/problems/problem";
import { planHubble } from "./plan";
import { type Hubble, hubbleSchema } from "./schema";

/** Cilium's flow log, with its relay and its web page. */
export const hubble: Feature<Hubble> = {
  title: "Hubble",
  schema: hubbleSchema,
  example: "{}\n",
  charts: [],
  changes: { "hubble.hostname": { kind: "in place" } },
  check: ({ hostname }, _, enabled = []) =>
    hostname === undefined || enabled.includes("login")
      ? []
      : [
          {
            path: "hubble.hostname",
            message: `needs hybrid:login, because the page has no login of its own, got ${formatValue(hostname)}`,
            ...editFix(
              "add the section hybrid:login (docs/features/login.md), or remove 'hostname'",
            ),
          },
        ],
  plan: lazy(() => planHubble),
};
