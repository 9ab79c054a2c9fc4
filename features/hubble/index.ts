// @lazyImports
import type { Feature } from "../../config/features/feature";
import { lazy } from "../../config/features/lazy";
import { editFix } from "../../config/fix";
import { formatValue } from "../../config/problem";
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
            ...editFix("add the section hybrid:login (docs/login.md), or remove 'hostname'"),
          },
        ],
  plan: lazy(() => planHubble),
};
