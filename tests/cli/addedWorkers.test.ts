import { resourceType } from "../../base/pulumi/resourceTypes";
import { StatusCluster } from "../support/statusCluster";
import { statusThrough } from "../../cli/health/status/clusterStatus";
import { plannedPlacement } from "../../cli/commands/map/plannedPlacement";
import { gpuRefusals } from "../../cli/commands/upgrade/refusals";
import type { UpgradeStep } from "../../cli/deploy/nodes/upgradeSteps";
import { billOf } from "../../cli/deploy/cost/monthlyCost";
import type { NodeContext } from "../../cli/deploy/nodes/context";
import { configurationUrn } from "../../cli/deploy/nodes/health";
import { pulumiOptions } from "../../cli/deploy/nodes/machine";
import { gpuRisksOf } from "../../cli/deploy/nodes/preparation";
import { renderedFiles } from "../../cli/deploy/render/renderedFiles";
import { deployedNodes } from "../../config/deployed/state/nodes";
import { topologyOf } from "../../config/model/nodes/topology";
import { nodeKeyName } from "../../config/problems/workerPaths";
import type { Settings } from "../../config/sections/settings";
import { failureImpact, failuresOf } from "../../config/model/cluster/failureImpact";
import { validate } from "../../platform/settings/validate";
import { hostsOfStack } from "../../simulation/proxmox/hostsOfStack";
import { settingsInput } from "../support/settings";

/* A command treats a TalosNode like the same worker in `nodes`. */

const gpu = "talos-pve-gpu-0";
const vps = { name: "build-0", site: "vps", role: "worker", serverType: "cpx31" };
const nodes = settingsInput()["nodes"] as readonly { readonly name: string }[];
const workers = [...nodes.filter(({ name }) => name === gpu), vps];
const others = nodes.filter(({ name }) => name !== gpu);

function settingsWith(listedNodes: readonly object[], addedWorkers: readonly object[]): Settings {
  const input = { ...settingsInput(), nodes: listedNodes };
  const { settings, problems } = validate(input, undefined, { addedWorkers });
  if (settings === undefined) throw new Error(JSON.stringify(problems));
  return settings;
}

const added = settingsWith(others, workers);
const listed = settingsWith([...others, ...workers], []);
const reboot = [{ node: gpu, part: "talos" }] as unknown as readonly UpgradeStep[];

it.each<[string, (settings: Settings) => unknown, string]>([
  ["the cost", (settings) => billOf(settings), "build-0"],
  [
    "the rendered nodes",
    (settings) => renderedFiles(settings).filter(({ name }) => /^(nodes|schematic)/.test(name)),
    `nodes/${gpu}.yaml`,
  ],
  ["the map", (settings) => plannedPlacement(settings), gpu],
  ["the failures", failuresOf, gpu],
  ["the risk of a reboot", (settings) => gpuRisksOf(settings, [gpu]), gpu],
  ["the consent to an upgrade", (settings) => gpuRefusals(settings, reboot, "hybrid upgrade"), gpu],
  ["the simulated Proxmox host", hostsOfStack, "10de:2b85"],
])("counts an added worker in %s", (_subject, resultOf, text) => {
  expect(resultOf(added)).toEqual(resultOf(listed));
  expect(JSON.stringify(resultOf(added))).toContain(text);
});

it("keeps the pods of a site on an added worker, but gives it no ingress", () => {
  const failed = topologyOf(added).entry.nodes.map(({ name }) => name);
  expect(failureImpact(added, { nodes: failed })).toMatchObject({
    vpsPods: "unmanaged",
    ingressOn: [],
    dnsOn: [],
  });
});

it("reports an added worker that has not joined in the status", async () => {
  const reader = new StatusCluster({ ...added, apps: [] });
  const { report } = await statusThrough(reader, {
    stack: "main",
    settings: { ...added, apps: [] },
  });
  expect(report.nodes.find(({ name }) => name === "build-0")?.problems).toHaveLength(1);
});

it("names a key of an added worker as its author wrote it", () => {
  expect(nodeKeyName(added, 0, ".serverType")).toBe("hybrid:nodes[0].serverType");
  expect(nodeKeyName(added, 5, ".serverType")).toBe("node.serverType of the TalosNode build-0");
});

describe("a TalosNode with its own resource name and parent", () => {
  const types = `urn:pulumi:prod::own::own:Pool$${resourceType.talosNode}`;
  const below = (type: string, name: string) => ({
    urn: `${types}$${type}::${name}`,
    type,
    outputs: {},
  });
  const configuration = below(resourceType.configurationApply, "builder");
  const resources = [
    { urn: `${types}::builder`, type: resourceType.talosNode, outputs: { hostname: "build-0" } },
    below(resourceType.server, "build-0"),
    configuration,
  ];
  const context = {
    settings: added,
    directory: process.cwd(),
    resources,
  } as unknown as NodeContext;

  it("is a deployed node", () => {
    const state = Object.fromEntries(resources.map((resource) => [resource.urn, resource]));
    expect(deployedNodes(state)).toMatchObject([{ name: "build-0", site: "vps", role: "worker" }]);
  });

  it("is the target of an upgrade and of a replacement", () => {
    expect(configurationUrn(context, "build-0")).toBe(configuration.urn);
    const node = { ...added.addedWorkers?.[1], address: "192.0.2.1" };
    expect(pulumiOptions(context, node as never, true).join(" ")).toMatch(
      /:Server::build-0 .*:ConfigurationApply::builder /,
    );
  });
});
