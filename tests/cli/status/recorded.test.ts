import { readFileSync } from "node:fs";
import path from "node:path";
import type { StatusContext } from "../../../cli/health/status/context";
import { podCause } from "../../../cli/health/status/podCause";
import { listPaths, Snapshot } from "../../../cli/health/status/snapshot";
import { type JsonObject, textAt } from "../../../base/json";
import { settings } from "../../support/settings";

/* What real kubelets and containerd reported on Talos. docs/development/drills.md#the-drills-on-real-talos records it again. */

function recorded(name: string): StatusContext {
  const text = readFileSync(path.join(__dirname, "recorded", `${name}.json`), "utf8");
  const { time, ...lists } = JSON.parse(text) as { time: string };
  const empty = Object.fromEntries(Object.keys(listPaths).map((list) => [list, []]));
  const cluster = new Snapshot({ ...empty, ...lists } as Snapshot["lists"], {}, Date.parse(time));
  return { stack: "main", settings: settings(), cluster };
}

const podsOf = ({ cluster }: StatusContext, container: string): readonly JsonObject[] =>
  cluster.lists.pods.filter((pod) => textAt(pod, "metadata", "labels", "app") === container);

it.each([
  ["unknown-tag", /^wrong image: .* does not exist$/],
  ["forbidden", /^wrong image: .* or is private$/],
  ["rate-limit", /limits the downloads of your address$/],
  ["outage", /has an outage$/],
  ["closed-port", /its registry is not reachable$/],
  ["no-dns", /its registry is not reachable$/],
])("names the cause of the failed pull '%s'", (name, expected) => {
  const context = recorded("failedPulls");
  const [pod = {}] = podsOf(context, name);
  expect(podCause(context, pod)?.cause).toMatch(expected);
});

it.each([
  ["exits-0", "Succeeded"],
  ["exits-143", "Failed"],
])("ignores the ended pod that a clean shutdown leaves of the Deployment %s", (name, phase) => {
  const context = recorded("cleanRestart");
  const ended = podsOf(context, name).filter((pod) => textAt(pod, "status", "phase") === phase);
  expect(ended.map((pod) => podCause(context, pod))).toEqual([undefined]);
});

it.each(["critical-exits-0", "critical-exits-143"])(
  "takes the pod %s for one that starts after a clean reboot",
  (name) => {
    const context = recorded("cleanRestart");
    expect(podsOf(context, name).map((pod) => podCause(context, pod)?.kind)).toEqual(["starting"]);
  },
);
