import { appsIn } from "../../config/apps/resolved";
import { isStopped } from "../../config/apps/stopped";
import { totalEuros } from "../../config/cost/bill";
import { featureHostnames } from "../../config/planning/apps";
import { isHomeOnly } from "../../config/planning/homeAccess";
import { hetznerPrices } from "../../config/prices/hetzner";
import type { Settings } from "../../config/schema";
import { type Content, euros, type Markup, markup } from "./html";
import { hasTile, stateLabel } from "./impactPanel";
import type { ClusterMap } from "./model";
import { openPorts } from "./ports";
import { type Scenario, siteTitles } from "./scenarios";

function table(
  title: string,
  heads: readonly string[],
  rows: readonly (readonly Content[])[],
  { style = "", note }: { readonly style?: string; readonly note?: string | false } = {},
): Markup | false {
  const body = rows.map(
    ([first, ...cells]) =>
      markup`<tr><th scope="row">${first}</th>${cells.map((cell) => markup`<td>${cell}</td>`)}</tr>`,
  );
  return (
    rows.length > 0 &&
    markup`<section class="card ${style}"><h2>${title}</h2><div class="scroll" tabindex="0" role="group" aria-label="${title}"><table>
<thead><tr>${heads.map((head) => markup`<th scope="col">${head}</th>`)}</tr></thead><tbody>${body}</tbody></table></div>
${note && markup`<p class="detail">${note}</p>`}</section>`
  );
}

function failureTable({ workloads }: ClusterMap, [now, ...failures]: readonly Scenario[]): Content {
  const downIn = (scenario: Scenario): string =>
    workloads
      .filter(({ kind }, index) => kind !== "system" && scenario.workloads[index]?.state === "down")
      .filter((workload) => !hasTile(scenario, workload))
      .map(({ name }) => name)
      .join(", ");
  const hasNames = failures.some(downIn);
  return table(
    "Every failure",
    [
      "If this fails",
      ...(now?.services.map(({ name }) => name) ?? []),
      ...(hasNames ? ["Down"] : []),
    ],
    failures.map((scenario) => [
      scenario.subject.replace(/^the /, ""),
      ...scenario.services.map(({ state, reason }) =>
        stateLabel(state, state === "degraded" ? /^\d+ of \d+/.exec(reason)?.[0] : undefined),
      ),
      ...(hasNames ? [markup`<span class="names">${downIn(scenario)}</span>`] : []),
    ]),
    { style: "wide" },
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

function hostnameTable(settings: Settings): Content {
  const { hostname: models } = settings.inference;
  const rows = [
    ...appsIn(settings).flatMap((app) =>
      app.hostnames.map((name) => [
        name,
        isStopped(app) ? `${app.name} (stopped)` : app.name,
        isHomeOnly(app) ? "LAN ingress" : "Ingress",
      ]),
    ),
    ...featureHostnames(settings).map(({ hostname, key }) => [hostname, key, "Ingress"]),
    ...(models === undefined ? [] : [[models, "model server", "Ingress"]]),
  ];
  const unused = settings.gateway.hostnames.filter((name) => !rows.some(([used]) => used === name));
  return table(
    "Host names",
    ["Name", "Leads to", "Through"],
    [...rows, ...unused.map((name) => [name, "your routes", "Ingress"])],
  );
}

function costTable({ bill: { lines, unpriced } }: ClusterMap): Content {
  const rows = [
    ...lines.map(({ item, monthlyEuros }) => [item, euros(monthlyEuros)]),
    ...unpriced.map((item) => [item, "no price"]),
  ];
  const total = [markup`<b>Total</b>`, markup`<b>${euros(totalEuros(lines))}</b>`];
  return table("Cost", ["Item", "A month"], rows.length > 0 ? [...rows, total] : [], {
    style: "cost",
    note: `Net, at the prices of ${hetznerPrices.asOf}. 'hybrid preview' also counts the resources of custom/.`,
  });
}

/** The facts of the diagram in full, for search and for print. */
export const tables = (map: ClusterMap, scenarios: readonly Scenario[]): Markup =>
  markup`<div class="cards">${[failureTable(map, scenarios), portTable(map.settings), hostnameTable(map.settings), costTable(map)]}</div>`;
