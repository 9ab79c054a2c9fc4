import type { Settings } from "../../config/schema";
import { table } from "../shared/table";
import type { DrainForecast } from "./drainForecast";
import { describeChange, partNames, type Step } from "./steps";

/** Estimates. Talos publishes no figures. */
const minutes = { talos: 6, kubernetes: 1, update: 3 } as const;

function minutesOf({ nodes, cluster }: Settings, { part, node }: Step): number {
  const isGated = nodes.some(({ name, role }) => name === node && role === "controlplane");
  const gate = isGated ? Math.round((2 * cluster.gate.settleSeconds) / 60) : 0;
  return gate + (part === "talos" ? minutes.talos : minutes.kubernetes);
}

function downtimeRows(
  settings: Settings,
  steps: readonly Step[],
  drains: readonly DrainForecast[],
): readonly string[][] {
  const workloads = [...new Set(drains.flatMap(({ downtimes }) => [...downtimes.keys()]))].sort();
  return workloads.map((workload) => {
    const waitsFor = drains.find(({ downtimes }) => downtimes.get(workload) === "waits")?.node;
    const step = steps.find(({ node }) => node === waitsFor);
    if (step !== undefined)
      return [workload, `about ${minutesOf(settings, step)} min: waits for ${step.node}`];
    const restarts = drains.some(({ downtimes }) => downtimes.get(workload) === "restart");
    return [
      workload,
      restarts ? "a restart each time it moves to another node" : "none: another replica runs",
    ];
  });
}

/** Order, time and downtimes of an upgrade. */
export function planText(
  settings: Settings,
  steps: readonly Step[],
  drains: readonly DrainForecast[],
): string {
  const total = steps.reduce<number>(
    (sum, step) => sum + minutesOf(settings, step),
    minutes.update,
  );
  const rows = [
    ...steps.map((step) => [
      step.node,
      partNames[step.part],
      describeChange(step),
      `${minutesOf(settings, step)} min`,
    ]),
    ["the stack", "pulumi up", "", `${minutes.update} min`],
  ];
  const [only, second] = settings.nodes.filter(({ role }) => role === "controlplane");
  const stopsApi = second === undefined && steps.some(({ node }) => node === only?.name);
  const rebootsVps = settings.nodes.some(
    ({ name, site }) => site === "vps" && drains.some(({ node }) => node === name),
  );
  const downtimes = [
    ...(stopsApi ? [["Kubernetes API", "while the only control plane restarts"]] : []),
    ...(rebootsVps
      ? [["address of each VPS", "while it reboots: clients must try another one"]]
      : []),
    ...downtimeRows(settings, steps, drains),
  ];
  return [
    `Plan, about ${total} min:`,
    table(rows.map((row, index) => [`${index + 1}.`, ...row])),
    "",
    downtimes.length === 0 ? "Downtime: none." : `Downtime:\n${table(downtimes)}`,
  ].join("\n");
}
