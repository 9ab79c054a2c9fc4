import { plural } from "../../base/terminal/amounts";
import { type Markup, markup } from "./html";
import { type ClusterMap, workloadLabel, type MapWorkload, dnsServerName } from "./model";
import type { WorkloadState } from "./outcomes";
import type { Scenario } from "./scenarios";

const stateWords: Readonly<Record<WorkloadState, string>> = {
  up: "up",
  degraded: "degraded",
  moves: "restarts",
  down: "down",
};

export const stateLabel = (state: WorkloadState, text = stateWords[state]): Markup =>
  markup`<span class="state" data-state="${state}">${text}</span>`;

/** Whether a service of a scenario stands for a workload. */
export const hasTile = ({ services }: Scenario, { name, kind }: MapWorkload): boolean =>
  kind === "service" &&
  (name === dnsServerName || services.some((service) => service.name === name));

/** The affected workloads, grouped by what happens to them. A system workload counts only if it is down. */
function affected({ workloads }: ClusterMap, scenario: Scenario): Markup[] {
  const all = workloads
    .flatMap((workload, index) => {
      const outcome = scenario.workloads[index];
      return outcome === undefined
        ? []
        : [{ ...workload, ...outcome, name: workloadLabel(workload) }];
    })
    .filter((workload) => !hasTile(scenario, workload))
    .filter(({ kind, state }) => kind !== "system" || state !== "degraded");
  const order = ["down", "moves", "degraded"] as const;
  // A program with several workloads is listed once, with its worst state.
  const listed = order
    .flatMap((state) => all.filter((workload) => workload.state === state))
    .filter(
      ({ name, kind }, index, sorted) =>
        kind === "system" ||
        sorted.findIndex((workload) => workload.name === name && workload.kind === kind) === index,
    );
  return order.flatMap((state) => {
    const ofState = listed.filter((workload) => workload.state === state);
    return [...Map.groupBy(ofState, ({ reason }) => reason)].map(([reason, own]) => {
      const system = own.filter(({ kind }) => kind === "system");
      const folded = system.length > 2 ? system : [];
      const names = [
        ...own.filter((workload) => !folded.includes(workload)).map(({ name }) => name),
        ...(folded.length > 0 ? [plural(folded.length, "system workload")] : []),
      ];
      return markup`<li>${stateLabel(state)} <span><b>${names.join(", ")}</b> <span class="reason">– ${reason}</span></span></li>`;
    });
  });
}

function heading({ readAt }: ClusterMap, { id, subject }: Scenario): Markup {
  if (id !== "now")
    return markup`<h2>If ${subject} fails</h2><button type="button" data-fails="now">Reset</button>`;
  return markup`<h2>${readAt === undefined ? "As planned" : "Now"}</h2>`;
}

function section(map: ClusterMap, scenario: Scenario): Markup {
  const { id, services, failure, workloads, note } = scenario;
  const tiles = services.map(
    ({ name, state, reason }) =>
      markup`<li data-state="${state}"><b>${name}</b> ${stateLabel(state)} <span class="detail">${reason}</span></li>`,
  );
  const lines = affected(map, scenario);
  return markup`<div data-scenario="${id}" data-nodes="${failure.nodes?.join(" ")}" data-states="${workloads.map(({ state }) => state).join(" ")}"${id !== "now" && markup` hidden`}>
<div class="title">${heading(map, scenario)}</div>
<ul class="services">${tiles}</ul>
${lines.length > 0 && markup`<ul class="affected">${lines}</ul>`}
${note !== undefined && markup`<p class="detail">${note}</p>`}</div>`;
}

/** The effects of every scenario. The script shows one of them. */
export const impactPanel = (map: ClusterMap, scenarios: readonly Scenario[]): Markup =>
  markup`<section class="impact" aria-label="Failure impact" aria-live="polite" tabindex="0">${scenarios.map((scenario) => section(map, scenario))}</section>`;
