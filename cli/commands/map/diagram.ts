import { totalEuros } from "../../../config/model/cost/bill";
import { clusterMtu } from "../../../config/model/network/mtuChain";
import { sum } from "../../../base/sum";
import { hostOf, isVm, topologyOf, vendorOf } from "../../../config/model/nodes/topology";
import type { Settings, Site } from "../../../config/sections/settings";
import { plural } from "../../base/terminal/amounts";
import { type Content, euros, gibibytes, type Markup, markup } from "./html";
import { icon, type IconName } from "./icons";
import {
  type ClusterMap,
  workloadLabel,
  type MapNode,
  type MapWorkload,
  podsOn,
  requestedMiB,
  sizeOf,
} from "./model";
import { type OpenPort, openPorts } from "./ports";
import { type Scenario, siteTitles } from "./scenarios";

type Drawing = ClusterMap & { readonly scenarios: readonly Scenario[] };

const kinds = ["app", "service", "system"] as const;
/** More nodes in a row would make a site wider than a screen. */
const maximumColumns = 4;

const failButton = (id: string, content: Content): Markup =>
  markup`<button type="button" data-fails="${id}" aria-pressed="false">${content}</button>`;

/** One chip for each label. It has the indices of its workloads. */
function chips({ workloads }: ClusterMap, node: string, kind: MapWorkload["kind"]): Markup[] {
  const own = workloads.filter(
    (workload) => workload.kind === kind && podsOn(workload, node).length > 0,
  );
  return [...Map.groupBy(own, workloadLabel)].map(([label, group]) => {
    const { length } = group.flatMap((workload) => podsOn(workload, node));
    const count = length > 1 && markup` <small>×${length}</small>`;
    const indices = group.map((workload) => workloads.indexOf(workload)).join(" ");
    return markup`<li class="chip ${kind}" data-workload="${indices}">${label}${count}</li>`;
  });
}

/** The workloads that restart on a node, each hidden until its scenario is shown. */
const arrivals = ({ workloads, scenarios }: Drawing, node: string): Markup[] =>
  scenarios.flatMap(({ id, workloads: outcomes }) => {
    const moved = workloads.filter(
      ({ kind }, index) => kind !== "system" && outcomes[index]?.target === node,
    );
    return [...new Set(moved.map(workloadLabel))].map(
      (label) => markup`<li class="chip" data-state="moves" data-in="${id}" hidden>${label}</li>`,
    );
  });

function memoryBar({ workloads }: ClusterMap, { name, capacityMiB }: MapNode): Markup {
  const shares = kinds.map((kind) => {
    const ofKind = workloads.filter((workload) => workload.kind === kind);
    return (100 * requestedMiB(ofKind, name)) / capacityMiB;
  });
  const parts = kinds.map(
    (kind, index) =>
      markup`<rect class="${kind}" x="${sum(shares.slice(0, index)).toFixed(1)}" width="${shares[index]?.toFixed(1)}" height="1"/>`,
  );
  return markup`<svg class="bar" viewBox="0 0 100 1" preserveAspectRatio="none" aria-hidden="true">${parts}</svg>
<p class="detail">${gibibytes(requestedMiB(workloads, name))} of ${gibibytes(capacityMiB)} GiB requested</p>`;
}

function nodeCard(map: Drawing, node: MapNode): Markup {
  const { settings: own, name, address, problem } = node;
  const isOwn = vendorOf(own) === "nobody";
  const machine =
    own.site === "vps"
      ? [own.serverType, own.location]
      : [isOwn ? "own machine" : `VM ${own.vmId}`];
  const facts = [...machine, `${sizeOf(own).cores} ${isOwn ? "threads" : "vCPU"}`]
    .filter(Boolean)
    .join(" · ");
  const roles = [
    own.role === "controlplane" ? "control plane" : "worker",
    topologyOf(map.settings).entry.nodes.includes(own) && "ingress",
    own.site === "home" && own.gpu !== undefined && "GPU",
  ];
  const system = chips(map, name, "system");
  const shown = [
    ...chips(map, name, "app"),
    ...chips(map, name, "service"),
    ...arrivals(map, name),
  ];
  return markup`<div class="node" data-node="${name}">
${failButton(`node-${name}`, name)}
<p class="roles">${roles.map((role) => role && markup`<span>${role}</span> `)}<span class="failed">${problem ?? "failed"}</span></p>
<p class="detail">${facts}${address !== undefined && markup`<br>${address}`}</p>
${memoryBar(map, node)}
${shown.length > 0 && markup`<ul class="chips">${shown}</ul>`}
${system.length > 0 && markup`<details${map.nodes.length === 1 && markup` open`}><summary>${plural(system.length, "system workload")}</summary><ul class="chips">${system}</ul></details>`}
</div>`;
}

const columns = (count: number): string => `columns-${Math.min(count, maximumColumns)}`;

const nodeGrid = (map: Drawing, nodes: readonly MapNode[]): Markup =>
  markup`<div class="nodes">${nodes.map((node) => nodeCard(map, node))}</div>`;

function hostFrames(map: Drawing, nodes: readonly MapNode[]): Markup {
  const { sites } = map.settings;
  const frames = topologyOf(map.settings).hosts.map((host) => {
    const own = nodes.filter(({ settings }) => isVm(settings) && hostOf(settings, sites) === host);
    return markup`<div class="host ${columns(own.length)}">
<p>${failButton(`host-${host}`, [icon("host"), host])} <span class="detail">Proxmox VE${sites.home.proxmox.ha && ", HA"}</span></p>
${nodeGrid(map, own)}</div>`;
  });
  const others = nodes.filter(({ settings }) => !isVm(settings));
  if (frames.length === 0) return nodeGrid(map, others);
  const machines =
    others.length > 0 &&
    markup`<div class="host ${columns(others.length)}">${nodeGrid(map, others)}</div>`;
  return markup`<div class="hosts">${frames}${machines}</div>`;
}

const clientIcons: Readonly<Record<OpenPort["clients"], IconName>> = {
  Internet: "globe",
  Administrators: "key",
  LAN: "network",
};

function clients(settings: Settings, site: Site): Markup {
  const ports = openPorts(settings).filter((port) => port.site === site);
  const groups = Object.entries(clientIcons).flatMap(([name, symbol]) => {
    const own = ports.filter((port) => port.clients === name);
    const numbers = new Set(own.map(({ port }) => Number.parseInt(port)));
    if (numbers.size === 0) return [];
    return markup`<li><div class="client">${icon(symbol)}<b>${name}</b> <span class="ports">${[...numbers].join(" · ")}</span></div></li>`;
  });
  return markup`<ul class="clients" aria-label="Open ports of ${siteTitles[site]}">${groups}</ul>`;
}

function siteFrame(map: Drawing, site: Site): Markup {
  const { settings, bill } = map;
  const nodes = map.nodes.filter((node) => node.settings.site === site);
  const cost = totalEuros(bill.lines.filter((line) => line.site === site));
  const { address } = topologyOf(settings).entry;
  const facts = [
    site === "vps" ? settings.sites.vps.location : settings.sites.home.lanCidr,
    site === "home" && address !== undefined && `Gateway at ${address}`,
    cost > 0 && `${euros(cost)} a month`,
  ];
  return markup`<div class="place ${site} ${columns(nodes.length)}">${clients(settings, site)}
<div class="site"><div class="title"><h2>${failButton(`site-${site}`, [icon(site === "vps" ? "cloud" : "home"), siteTitles[site]])}</h2>
<span class="detail">${facts.filter(Boolean).join(" · ")}</span></div>
${site === "vps" ? nodeGrid(map, nodes) : hostFrames(map, nodes)}</div></div>`;
}

const link = ({ sites }: Settings): Markup =>
  markup`<div class="link">${failButton("link", markup`${icon("lock")}<b>KubeSpan</b> <span class="detail">WireGuard<br>MTU ${clusterMtu(sites).kubeSpanMtuBytes}</span>`)}</div>`;

/** Sites, hosts, nodes and their workloads, with the clients above them. */
export function diagram(map: Drawing): Markup {
  const frames = topologyOf(map.settings).sites.map((site) => siteFrame(map, site));
  return markup`<div class="diagram">${frames[0]}${frames.length > 1 && link(map.settings)}${frames[1]}</div>
<ul class="legend" aria-label="Legend"><li class="chip app">application</li><li class="chip service">platform service</li><li class="chip system">system</li></ul>`;
}
