import {
  asksDefaultServerFromHome,
  timeDocuments,
  usesNts,
} from "../../../components/talosNode/machineConfig/time";
import { allNodes } from "../../../config/model/nodes/allNodes";
import { topologyOf } from "../../../config/model/nodes/topology";
import type { Settings } from "../../../config/sections/settings";
import { table } from "../../base/terminal/table";
import {
  describeChange,
  describePart,
  raisesEtcd,
  type UpgradeStep,
} from "../../deploy/nodes/upgradeSteps";
import type { DrainForecast } from "./drainForecast";

/** Estimates. Talos publishes no figures. */
const minutes = { talos: 6, kubernetes: 1, update: 3 } as const;

const noWayBack =
  "This Talos can bring a newer etcd. Once all control planes run it, the only way back is the etcd\n" +
  "snapshot that this command saves first.";

function minutesOf({ nodes, cluster }: Settings, { part, node }: UpgradeStep): number {
  const isGated = nodes.some(({ name, role }) => name === node && role === "controlplane");
  const gate = isGated ? Math.round((2 * cluster.gate.settleSeconds) / 60) : 0;
  return gate + (part === "talos" ? minutes.talos : minutes.kubernetes);
}

/** The downtime of what waits for the end of a step. */
const during = (settings: Settings, step: UpgradeStep, reason: string): string =>
  `about ${minutesOf(settings, step)} min: ${reason}`;

function downtimeRows(
  settings: Settings,
  steps: readonly UpgradeStep[],
  drains: readonly DrainForecast[],
): readonly string[][] {
  const workloads = [...new Set(drains.flatMap(({ downtimes }) => [...downtimes.keys()]))].sort();
  return workloads.map((workload) => {
    const waitsFor = drains.find(({ downtimes }) => downtimes.get(workload) === "waits")?.node;
    const step = steps.find(({ node }) => node === waitsFor);
    if (step !== undefined) return [workload, during(settings, step, `waits for ${step.node}`)];
    const restarts = drains.some(({ downtimes }) => downtimes.get(workload) === "restart");
    return [
      workload,
      restarts ? "a restart each time it moves to another node" : "none: another replica runs",
    ];
  });
}

/** The downtime that clients see while the nodes of the entry reboot. */
function entryRows(settings: Settings, reboots: readonly UpgradeStep[]): readonly string[][] {
  const { site, nodes, address } = topologyOf(settings).entry;
  const step = reboots.find(({ node }) => nodes.some(({ name }) => name === node));
  if (step === undefined) return [];
  const onlyIngress = during(settings, step, `${step.node} is the only ingress node`);
  if (nodes.length === 1) return [["all traffic from clients", onlyIngress]];
  if (address !== undefined)
    return [[`address ${address}`, "up to 20 s each time another node takes it over"]];
  const eachAddress = `address of each ${site === "vps" ? "VPS" : "node"}`;
  return [[eachAddress, "while it reboots: clients must try another one"]];
}

function downtimesOf(
  settings: Settings,
  steps: readonly UpgradeStep[],
  drains: readonly DrainForecast[],
): readonly string[][] {
  const reboots = steps.filter(({ part }) => part === "talos");
  const [reboot] = reboots;
  if (allNodes(settings).length === 1 && reboot !== undefined)
    return [["everything", during(settings, reboot, "the only node reboots, and is not drained")]];
  const [only, second] = settings.nodes.filter(({ role }) => role === "controlplane");
  const stopsApi = second === undefined && steps.some(({ node }) => node === only?.name);
  return [
    ...(stopsApi ? [["Kubernetes API", "while the only control plane restarts"]] : []),
    ...entryRows(settings, reboots),
    ...downtimeRows(settings, steps, drains),
  ];
}

/** A node boots the new Talos before it gets the machine config that names a time server. */
function timeServerLines(settings: Settings, steps: readonly UpgradeStep[]): readonly string[] {
  const firstWithNts = steps.filter(
    ({ part, from, to }) => part === "talos" && !usesNts(from) && usesNts(to),
  );
  const waiting = allNodes(settings)
    .filter(({ name }) => firstWithNts.some(({ node }) => node === name))
    .filter((node) => asksDefaultServerFromHome(settings, node))
    .filter((node) => timeDocuments(settings, node).length === 0);
  if (waiting.length === 0) return [];
  return [
    "",
    `If your router intercepts NTP, these nodes hang at their reboot: ${waiting.map(({ name }) => name).join(", ")}`,
    "In that case, name a time server first: docs/operate/operations.md#talos-114",
  ];
}

/** Order, time and downtimes of an upgrade. */
export function planText(
  settings: Settings,
  steps: readonly UpgradeStep[],
  drains: readonly DrainForecast[],
  lastReboots: readonly string[] = [],
): string {
  const total = steps.reduce<number>(
    (sum, step) => sum + minutesOf(settings, step),
    minutes.update,
  );
  const rowOf = (step: UpgradeStep): readonly string[] => [
    step.node,
    describePart(step),
    describeChange(step),
    `${minutesOf(settings, step)} min`,
  ];
  const rows = [
    ...steps.filter(({ waiting }) => !waiting).map(rowOf),
    [
      "the stack",
      "pulumi up",
      lastReboots.map((name) => `${name} reboots`).join(", "),
      `${minutes.update} min`,
    ],
    ...steps.filter(({ waiting }) => waiting).map(rowOf),
  ];
  const downtimes = downtimesOf(settings, steps, drains);
  return [
    `Plan, about ${total} min:`,
    table(rows.map((row, index) => [`${index + 1}.`, ...row])),
    "",
    downtimes.length === 0 ? "Downtime: none." : `Downtime:\n${table(downtimes)}`,
    ...(steps.some(raisesEtcd) ? ["", noWayBack] : []),
    ...timeServerLines(settings, steps),
  ].join("\n");
}
