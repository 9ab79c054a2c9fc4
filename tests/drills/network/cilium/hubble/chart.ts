import { parse } from "yaml";
import { charts } from "../../../../../catalog";
import {
  type JsonObject,
  mergeJson,
  objectAt,
  objectsAt,
  templateText,
  textAt,
  valueAt,
} from "../../../../../base/json";
import { toStrings } from "../../../../../base/values";
import { clientSecret } from "../../../../../platform/features/hubble/certificates";
import { pageName, relayName } from "../../../../../platform/features/hubble/workloads";
import type { ApiObject } from "../../../../../lab/kubernetes/apiObject";
import type { Context } from "../../../grounds/cilium/deployment";
import { objectsOfRelease } from "../../../grounds/cilium/example";

const find = (objects: readonly ApiObject[], kind: string, name: string): ApiObject | undefined =>
  objects.find((object) => object.kind === kind && object.metadata.name.endsWith(name));

const containersOf = (objects: readonly ApiObject[], name: string): readonly JsonObject[] =>
  objectsAt(find(objects, "Deployment", name), "spec", "template", "spec", "containers");

/** What must be equal in the program's objects and in the chart's. */
const comparedParts = (objects: readonly ApiObject[]): JsonObject => ({
  images: [relayName, pageName]
    .flatMap((name) => containersOf(objects, name))
    .map((container) => textAt(container, "image").replace(/@.*/, "")),
  "readiness probe of the relay": containersOf(objects, relayName)[0]?.["readinessProbe"] ?? null,
  "rights of the page": valueAt(find(objects, "ClusterRole", pageName), "rules") ?? null,
});

/** The chart's settings as flags. Its files have other names, and only gops has a port. */
function flagsOfChart(objects: readonly ApiObject[]): readonly string[] {
  const file = textAt(find(objects, "ConfigMap", "hubble-relay-config"), "data", "config.yaml");
  return Object.entries(parse(file) as JsonObject)
    .filter(([key, value]) => value !== null && key !== "gops-port")
    .map(([key, value]) => (value === true ? `--${key}` : `--${key}=${templateText(value)}`));
}

const withoutPaths = (flags: readonly string[]): readonly string[] =>
  flags.map((flag) => flag.replace(/=\/.*/, "")).toSorted();

/** Compares the program's relay and page with those that the pinned chart would install. */
export async function compareWithChart(context: Context): Promise<void> {
  const { objects, chartValues, settings } = context.stage.example;
  const { name, namespace } = charts.cilium;
  const relay = {
    enabled: true,
    gops: { enabled: false },
    tls: { client: { existingSecret: clientSecret } },
  };
  const values = objectAt(
    mergeJson(chartValues.get(`${namespace}/cilium`) ?? {}, {
      hubble: { relay, ui: { enabled: true } },
    }),
  );
  const ofChart = await objectsOfRelease({ name, namespace, values }, settings);
  context.check(
    "flags of the relay",
    withoutPaths(toStrings(containersOf(objects, relayName)[0]?.["args"])),
    withoutPaths(flagsOfChart(ofChart)),
  );
  const own = comparedParts(objects);
  for (const [part, expected] of Object.entries(comparedParts(ofChart)))
    context.check(part, own[part], expected);
}
