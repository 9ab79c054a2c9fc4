import { createHash } from "node:crypto";
import { totalEuros } from "../../../config/model/cost/bill";
import { allNodes } from "../../../config/model/nodes/allNodes";
import type { StateResource } from "../../../base/pulumi/state";
import { sum } from "../../../base/sum";
import type { Settings } from "../../../config/sections/settings";
import { timeText } from "../../backups/data/text";
import { billOf, eurosIfNew } from "../../deploy/cost/monthlyCost";
import { nameOf } from "../../stack/cluster/objects";
import { diagram } from "./diagram";
import { euros, gibibytes, Markup, markup } from "./html";
import { impactPanel } from "./impactPanel";
import { type ClusterObjects, livePlacement } from "./livePlacement";
import { type ClusterMap, sizeOf } from "./model";
import { plannedPlacement } from "./plannedPlacement";
import { scenariosOf } from "./scenarios";
import { script } from "./script";
import { style } from "./style";
import { tables } from "./tables";

/**
 * @param cluster without it, the nodes of the pods are estimated
 * @param resources of the state, which has the order dates of the servers
 */
export function clusterMap(
  settings: Settings,
  cluster?: ClusterObjects,
  notes: readonly string[] = [],
  resources?: readonly StateResource[],
): ClusterMap {
  const deployed = { resources, volumes: cluster?.volumes };
  const others = (cluster?.nodes ?? [])
    .map(nameOf)
    .filter((name) => !allNodes(settings).some((node) => node.name === name));
  const osImage = cluster?.nodes[0]?.status?.nodeInfo?.osImage ?? "";
  const talosVersion = /\((v[\d.]+)\)/.exec(osImage)?.[1] ?? settings.cluster.talosVersion;
  return {
    settings: { ...settings, cluster: { ...settings.cluster, talosVersion } },
    ...(cluster ? livePlacement(settings, cluster) : plannedPlacement(settings)),
    bill: billOf(settings, deployed),
    eurosIfNew: eurosIfNew(settings, deployed),
    readAt: cluster && new Date(),
    notes: [
      ...notes,
      ...(others.length > 0
        ? [`Not shown, because the stack file lacks them: the nodes ${others.join(", ")}.`]
        : []),
    ],
  };
}

function header(map: ClusterMap): Markup {
  const { settings, workloads, bill, readAt } = map;
  const { cluster } = settings;
  const nodes = allNodes(settings);
  const ifNew = map.eurosIfNew === undefined ? "" : ` (new: ${euros(map.eurosIfNew)})`;
  const sizes = nodes.map(sizeOf);
  const figures = [
    [nodes.length === 1 ? "node" : "nodes", nodes.length],
    ["pods", sum(workloads.map(({ pods }) => pods.length))],
    ["vCPU", sum(sizes.map(({ cores }) => cores))],
    ["memory", `${gibibytes(sum(sizes.map(({ memoryMiB }) => memoryMiB)))} GiB`],
    [
      bill.unpriced.length > 0 ? "a month, at least" : `a month${ifNew}`,
      euros(totalEuros(bill.lines)),
    ],
  ];
  return markup`<header><div><h1>${cluster.name}</h1><p>Talos ${cluster.talosVersion} · Kubernetes ${cluster.kubernetesVersion}${readAt === undefined && " · estimated placement"}</p>
<p class="hint">Select a node, a host, a site or the link to see what its failure takes down.</p></div>
<dl>${figures.map(([name, value]) => markup`<div><dt>${name}</dt><dd>${value}</dd></div>`)}</dl></header>`;
}

const source = ({ readAt }: ClusterMap): string =>
  readAt === undefined
    ? "From the stack file. The nodes of the pods are an estimate: the scheduler decides."
    : `From the stack file, and from the cluster at ${timeText(readAt.toISOString())}.`;

const hashOf = (text: string): string =>
  `'sha256-${createHash("sha256").update(text).digest("base64")}'`;

/** One HTML document. Its Content Security Policy allows its own style and script, and no request. */
export function mapPage(map: ClusterMap): string {
  const scenarios = scenariosOf(map);
  const policy = `default-src 'none'; base-uri 'none'; form-action 'none'; style-src ${hashOf(style)}; script-src ${hashOf(script)}`;
  return markup`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${policy}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${map.settings.cluster.name}: cluster map</title>
<style>${new Markup(style)}</style>
</head>
<body data-shows="now">
${header(map)}
<main>
${map.notes.map((note) => markup`<p class="note">${note}</p>`)}
<div>${diagram({ ...map, scenarios })}
${impactPanel(map, scenarios)}</div>
${tables(map, scenarios)}
</main>
<footer>${source(map)} Written by 'hybrid map'.</footer>
<script>${new Markup(script)}</script>
</body>
</html>
`.text;
}
