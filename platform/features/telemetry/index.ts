// @lazyImports
import type { Feature } from "../../plans/feature";
import { lazy } from "../../plans/lazy";
import { privilegesIn } from "../monitoring/collection/privileges";
import { checkTelemetry } from "./check";
import { connectApp, planTelemetry } from "./plan";
import { authorizationKey, namespace, type Telemetry, telemetrySchema } from "./schema";

const inPlace = { kind: "in place" } as const;

/** The exporters and collectors of `hybrid:monitoring`, without its stores. */
export const telemetry: Feature<Telemetry> = {
  title: "Telemetry",
  schema: telemetrySchema,
  example: "endpoint: https://otel.example.org:4318\nauthorization: true\n",
  charts: [],
  privileges: privilegesIn(namespace),
  scrapesApps: true,
  secrets: [
    {
      key: authorizationKey,
      description:
        "Required with `telemetry.authorization`. The whole header, such as `Bearer <token>`.",
      switchedOnBy: "telemetry.authorization",
      isNeeded: ({ authorization }) => authorization === true,
    },
  ],
  changes: {
    "telemetry.endpoint": inPlace,
    "telemetry.authorization": inPlace,
    "telemetry.site": inPlace,
    [authorizationKey]: inPlace,
  },
  check: lazy(() => checkTelemetry),
  plan: lazy(() => planTelemetry),
  extendApp: lazy(() => connectApp),
};
