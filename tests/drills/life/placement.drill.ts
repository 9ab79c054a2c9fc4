import { readFileSync } from "node:fs";
import path from "node:path";
import { parseDocument } from "yaml";
import { objectAt, objectsAt, textAt } from "../../../base/json";
import { siteLabelKey } from "../../../config/names/siteLabel";
import { root } from "../../../base/root";
import { HetznerCloud } from "../../../simulation/hetzner/cloud";
import { kubernetesWays, wayNamespace, type WayResource } from "../../support/volumeWays";
import type { Cluster } from "../grounds/cluster/cluster";
import { type Declaration, ownerTools } from "../harness/declaration";
import type { DrillContext } from "../harness/drill";
import { checkEnd } from "../harness/hybrid";
import { patchedNode, placementSections, placementWays } from "./placementWays";
import { findingsIn, summaryOf } from "./summary";
import { boundClaims, offeredSections, paste, previewWays, totalOf } from "./ways";

const sites = ["vps", "home"] as const;

/** With these settings, the pack prints the nodes of each workload, the volumes of each site, and each location. */
const rules = {
  "critical-services-stay-on-vps": { namespaces: [wayNamespace] },
  "heavy-services-stay-at-home": { namespaces: [wayNamespace] },
  "claims-per-site-are-bounded": { vpsVolumes: 0, homeVolumes: 0 },
  "servers-are-as-agreed": { locations: ["fsn1"] },
} as const;

const ofHetzner: readonly WayResource[] = [
  {
    type: "hcloud:index/server:Server",
    name: "own-server",
    inputs: { name: "own-server", serverType: "cx23", location: "nbg1", image: "debian-12" },
  },
  {
    type: "hcloud:index/volume:Volume",
    name: "own-volume",
    inputs: { name: "own-volume", size: 19, location: "nbg1" },
  },
];

function stackFile(): string {
  const file = parseDocument(
    readFileSync(path.join(root, "examples", "Pulumi.hybrid.yaml"), "utf8"),
  );
  file.addIn(["config", "hybrid:nodes"], patchedNode);
  for (const [key, section] of Object.entries(placementSections))
    file.setIn(["config", `hybrid:${key}`], section);
  return file.toString();
}

/** The messages of some rules about the subjects that contain a name. */
const findings = (summary: string, rules: string, name: string): readonly string[] =>
  [...findingsIn(summary, "Violations"), ...findingsIn(summary, "Advisories")]
    .filter(({ rule }) => rules.split("|").includes(rule))
    .map(({ message }) => message)
    .filter((message) => message.split(": ")[0]?.includes(name));

const namedNodes = (summary: string, name: string): readonly string[] =>
  findings(summary, "critical-services-stay-on-vps|heavy-services-stay-at-home", name).flatMap(
    (message) =>
      /may run on (.*?)(?: \(after .*?\))?, expected/.exec(message)?.[1]?.split(", ") ?? [],
  );

/** The number and the GiB of the volumes of a site. */
function countedAt(summary: string, site: string): readonly number[] {
  const found = new RegExp(`volumes of site ${site}: are (?:at least )?(\\d+) with ([\\d.]+) GiB`);
  const [, count = 0, gib = 0] = found.exec(summary) ?? [];
  return [Number(count), Number(gib)];
}

const added = (after: readonly number[], before: readonly number[] = []): readonly number[] =>
  after.map((value, index) => Math.round(value - (before[index] ?? 0)));

/** Returns a function that gives the sites of some nodes. */
async function siteReader(cluster: Cluster): Promise<(nodes: readonly string[]) => string> {
  const all = await cluster.client().list("v1", "Node");
  return (nodes) => {
    const found = all
      .filter(({ metadata }) => nodes.includes(metadata.name))
      .map((one) => textAt(one, "metadata", "labels", siteLabelKey));
    return [...new Set(found)].toSorted().join(" and ");
  };
}

interface Scheduled {
  readonly name: string;
  readonly nodes: readonly string[];
  readonly isPending: boolean;
}

/** What the scheduler has done with the pods of each way. */
async function scheduled(cluster: Cluster): Promise<readonly Scheduled[]> {
  const all = (await cluster.client().list("v1", "Pod")).filter(
    ({ metadata }) => metadata["namespace"] !== "kube-system",
  );
  return placementWays.map(({ name }) => {
    const own = all.filter(({ metadata }) => metadata.name.includes(name));
    const conditions = own.flatMap((one) => objectsAt(one, "status", "conditions"));
    return {
      name,
      nodes: own.map((one) => textAt(one, "spec", "nodeName")).filter(Boolean),
      isPending: conditions.some(({ reason }) => reason === "Unschedulable"),
    };
  });
}

async function run(context: DrillContext): Promise<void> {
  const { stage } = context;
  const { lab } = stage;
  const cluster = await context.step("deployment", () => stage.cluster(lab.adopt(stackFile()), []));
  const owner = await stage.owner();
  owner.edit((file) => {
    for (const [rule, settings] of Object.entries(rules))
      file.setIn(["config", "hybrid:policy", "rules", rule], settings);
  });
  const sitesOf = await siteReader(cluster);
  const volumesBySite = async (): Promise<readonly (readonly number[])[]> => {
    const claims = await boundClaims(cluster);
    return sites.map((site) => totalOf(claims.filter((one) => one.site === site)));
  };
  // Here, the default class is at home.
  const ways = [...placementWays, ...kubernetesWays.filter(({ isOpen }) => !isOpen)];

  // The lab's operators do not create the platform's claims in their real sizes, so only the growth counts.
  const [before, predicted] = await context.step("previews without and with the ways", async () => {
    checkEnd(context, await previewWays(owner, []), 1, "critical-services-stay-on-vps");
    const without = summaryOf(owner);
    const groups = [...ways.map(({ resources }) => resources), ofHetzner];
    const refusal = await previewWays(owner, groups);
    checkEnd(context, refusal, 1, "pods-can-be-scheduled");
    const key = "hybrid:hetznerVolumes";
    paste(owner, { [key]: objectAt(offeredSections(refusal), key) });
    return [without, summaryOf(owner)] as const;
  });
  context.check("the summary is complete", predicted.includes("has the rest"), false);
  const volumesBefore = await volumesBySite();

  await context.step("each way is deployed without the pack", async () => {
    const { code, output } = await lab.upAgain();
    context.check("'pulumi up' succeeds", code === 0 || output, true);
    await context.eventually(
      "the sites of the pods",
      placementWays.map(({ name, outcome }) => `${name}: ${outcome}`),
      async () =>
        (await scheduled(cluster)).map(
          ({ name, nodes, isPending }) => `${name}: ${isPending ? "pending" : sitesOf(nodes)}`,
        ),
    );
  });
  await context.step("the pack has predicted the pods", async () => {
    const found = await scheduled(cluster);
    for (const [index, { name, outcome, isUnchecked }] of placementWays.entries()) {
      const has = (rule: string): boolean => findings(predicted, rule, name).length > 0;
      const named = namedNodes(predicted, name);
      const judged = has("pods-can-be-scheduled") ? "pending" : sitesOf(named);
      const verdict = has("placement-is-checked") ? "unchecked" : judged;
      context.check(`${name}: verdict`, verdict, isUnchecked ? "unchecked" : outcome);
      if (isUnchecked || outcome === "pending") continue;
      const others = found[index]?.nodes.filter((node) => !named.includes(node));
      context.check(`${name}: nodes that the pack did not name`, others, []);
    }
  });
  await context.step("the pack has predicted the volumes and the server", async () => {
    const growth = sites.map((site) => added(countedAt(predicted, site), countedAt(before, site)));
    context.measure("new volumes and GiB on the VPS and at home", JSON.stringify(growth));
    context.check("both sites get volumes", growth.flat().includes(0), false);
    await context.eventually("new volumes and GiB by site", growth, async () =>
      (await volumesBySite()).map((total, index) => added(total, volumesBefore[index])),
    );
    const cloud = new HetznerCloud(lab.world);
    const server = cloud.all("server").find(({ name }) => name === "own-server");
    const volume = cloud.all("volume").find(({ name }) => name === "own-volume");
    const billed = (kind: string): string | undefined =>
      new RegExp(`${kind} own-${kind} \\((\\w+)`).exec(predicted)?.[1];
    context.check("the type of the server", billed("server"), server?.serverType ?? "no server");
    context.check("the GB of the volume", Number(billed("volume")), volume?.sizeGb);
    // The summary hides quoted values.
    const [, location] = /'own-server': location is "(\w+)"/.exec(owner.transcript) ?? [];
    context.check("the location of the server", location, server?.location ?? "no server");
  });
}

export const placement: Declaration = {
  name: "placement",
  description:
    "the policy pack predicts the site of each pod and volume, or names the resource as unchecked",
  tools: ownerTools,
  run,
};
