import { appsIn } from "../../../platform/apps/model/resolved";
import { isStopped } from "../../../platform/apps/model/stopped";
import { totalEuros } from "../../../config/model/cost/bill";
import { featureHostnames } from "../../../config/model/network/gatewayListeners";
import { isHomeOnly } from "../../../config/model/network/appAccess";
import { hetznerPrices } from "../../../config/model/cost/hetznerPrices";
import type { Settings } from "../../../config/sections/settings";
import { type Content, euros, type Markup, markup } from "./html";
import { hasTile, stateLabel } from "./impactPanel";
import { type ClusterMap, workloadLabel } from "./model";
import { openPorts } from "./ports";
import { type Scenario, type ServiceOutcome, siteTitles } from "./scenarios";

interface TableOptions {
  readonly style?: string;
  readonly note?: string | false;
  /** For each row, a text in a line of its own. */
  readonly below?: readonly string[];
}

function table(
  title: string,
  heads: readonly string[],
  rows: readonly (readonly Content[])[],
  { style = "", note, below = [] }: TableOptions = {},
): Markup | false {
  const body = rows.map(([first, ...cells], index) => [
    markup`<tr><th scope="row">${first}</th>${cells.map((cell) => markup`<td>${cell}</td>`)}</tr>`,
    Boolean(below[index]) &&
      markup`<tr class="below"><td colspan="${heads.length}"><span>${below[index]}</span></td></tr>`,
  ]);
  return (
    rows.length > 0 &&
    markup`<section class="card ${style}"><h2>${title}</h2><div class="scroll" tabindex="0" role="group" aria-label="${title}"><table>
<thead><tr>${heads.map((head) => markup`<th scope="col">${head}</th>`)}</tr></thead><tbody>${body}</tbody></table></div>
${note && markup`<p class="detail">${note}</p>`}</section>`
  );
}

/** A cell has room for a count without its noun, such as `2 of 3 up`. */
function serviceCell({ state, count }: ServiceOutcome): Markup {
  if (count === undefined) return stateLabel(state);
  return stateLabel(state, `${count.some} of ${count.all} ${count.are}`);
}

function failureTable({ workloads }: ClusterMap, [now, ...failures]: readonly Scenario[]): Content {
  const downIn = (scenario: Scenario): string => {
    const down = workloads
      .filter(({ kind }, index) => kind !== "system" && scenario.workloads[index]?.state === "down")
      .filter((workload) => !hasTile(scenario, workload));
    return down.length === 0 ? "" : `Down: ${[...new Set(down.map(workloadLabel))].join(", ")}`;
  };
  return table(
    "Every failure",
    ["If this fails", ...(now?.services.map(({ name }) => name) ?? [])],
    failures.map((scenario) => [
      scenario.subject.replace(/^the /, ""),
      ...scenario.services.map(serviceCell),
    ]),
    { style: "wide", below: failures.map(downIn) },
  );
}

function portTable(settings: Settings): Content {
  const ports = openPorts(settings);
  const notes = [
    ports.some(({ site }) => site === "vps") && "Hetzner's firewall denies all other ports.",
    ports.some(({ site }) => site === "home") &&
      "The nodes at home have no firewall: the LAN also reaches their internal ports.",
  ];
  return table(
    "Open ports",
    ["Port", "Site", "From", "For"],
    ports.map(({ port, site, clients, sources, purpose }) => [
      port,
      siteTitles[site],
      sources?.join(", ") ?? clients,
      purpose,
    ]),
    { note: notes.filter(Boolean).join(" ") },
  );
}

const link = (name: string): Markup =>
  markup`<a href="https://${name}/" rel="noreferrer">${name}</a>`;

function hostnameTable(settings: Settings): Content {
  const { hostname: models } = settings.inference;
  const ingress = (name: string, target: string) => ({
    name,
    target,
    entry: "Ingress",
    hasPage: true,
  });
  const routed = [
    ...appsIn(settings).flatMap((app) =>
      app.hostnames.map((name) => ({
        name,
        target: isStopped(app) ? `${app.name} (stopped)` : app.name,
        entry: isHomeOnly(app) ? "LAN ingress" : "Ingress",
        hasPage: app.port !== undefined,
      })),
    ),
    ...featureHostnames(settings).map(({ hostname, key }) => ingress(hostname, key)),
    ...(models === undefined ? [] : [ingress(models, "model server")]),
  ];
  const unused = settings.gateway.hostnames
    .filter((name) => !routed.some((route) => route.name === name))
    .map((name) => ingress(name, "your routes"));
  return table(
    "Host names",
    ["Name", "Leads to", "Through"],
    [...routed, ...unused].map(({ name, target, entry, hasPage }) => [
      hasPage && !name.startsWith("*") ? link(name) : name,
      target,
      entry,
    ]),
  );
}

function costTable({ bill: { lines, unpriced }, eurosIfNew }: ClusterMap): Content {
  const rows = [
    ...lines.map(({ item, monthlyEuros }) => [item, euros(monthlyEuros)]),
    ...unpriced.map((item) => [item, "no price"]),
  ];
  const total = [markup`<b>Total</b>`, markup`<b>${euros(totalEuros(lines))}</b>`];
  const held =
    eurosIfNew === undefined
      ? ""
      : ` Servers keep the price of their orderedOn; with new ones, the total is ${euros(eurosIfNew)}.`;
  return table("Cost", ["Item", "A month"], rows.length > 0 ? [...rows, total] : [], {
    style: "cost",
    note: `Net, at the prices of ${hetznerPrices.asOf}.${held} 'hybrid preview' also counts the resources of custom/.`,
  });
}

/** The facts of the diagram in full, for search and for print. */
export const tables = (map: ClusterMap, scenarios: readonly Scenario[]): Markup =>
  markup`<div class="cards">${[failureTable(map, scenarios), portTable(map.settings), hostnameTable(map.settings), costTable(map)]}</div>`;
