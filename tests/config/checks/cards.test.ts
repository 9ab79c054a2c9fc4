import { devicePluginValues } from "../../../components/gpuInference/gpuChartValues";
import { machinePatch } from "../../../components/talosNode/machineConfig/machine";
import { hasGpu } from "../../../config/model/nodes/labels";
import { offeredExemption } from "../../../config/problems/exemption";
import { validate } from "../../../platform/settings/validate";
import { rulesConfiguration } from "../../../policies/engine/stackConfiguration";
import { nodesWithCards } from "../../support/cards";
import { settings, settingsInput } from "../../support/settings";

const gtx1080 = { deviceId: "10de:1b80", memoryMiB: 8_192 };
const rtx3060 = { deviceId: "10de:2504" };
const small = { ...rtx3060, memoryMiB: 12_288 };

/** The problems and warnings of these cards with one model. */
function verdict(
  cards: readonly object[],
  weightsMiB: number,
  exemptions: readonly object[] = [],
): readonly string[] {
  const models = [{ name: "qwen3:32b", weightsMiB, cacheKiBPerToken: 128 }];
  const { problems, warnings } = validate(
    settingsInput({
      nodes: nodesWithCards(...cards),
      inference: { models },
      policy: { exemptions },
    }),
  );
  return [...problems, ...warnings.filter(({ path }) => path.includes(".gpu"))].map(
    ({ path, message, isWarning }) => `${isWarning ? "warning " : ""}${path}: ${message}`,
  );
}

const tooOld = /^nodes\[4].gpu.deviceId: .* cannot run it/;
const unknown = /^warning nodes\[4].gpu.memoryMiB: .* cannot judge .* nvidia-smi/;
const tooSmall = /^inference.* fit into 12288 MiB/;

it.each<[string, readonly object[], number, readonly RegExp[]]>([
  ["a GTX 1080", [gtx1080], 2_000, [tooOld]],
  ["a V100S in upper case", [{ deviceId: "10DE:1DF6", memoryMiB: 32_768 }], 2_000, [tooOld]],
  ["a Titan RTX in upper case", [{ deviceId: "10DE:1E02", memoryMiB: 24_576 }], 2_000, []],
  ["an RTX 5090 without its memory", [{}], 40_000, [/fit into 32607 MiB/]],
  ["another card without its memory", [rtx3060], 19_263, [unknown]],
  ["an unknown card that may exceed an RTX 5090", [{ deviceId: "10de:2230" }], 40_000, [unknown]],
  ["a small card with a small model", [small], 4_693, []],
  ["a small card with a large model", [small], 19_263, [tooSmall]],
  ["two equal cards", [{}, {}], 19_263, []],
  ["a large and a small card", [{}, small], 19_263, [tooSmall]],
  ["an unknown and a small card", [rtx3060, small], 19_263, [tooSmall, unknown]],
  ["two cards in one IOMMU group", [{}, { iommuGroup: 14 }], 2_000, [/unused device/]],
])("judges %s", (_, cards, weightsMiB, expected) => {
  expect(verdict(cards, weightsMiB)).toEqual(
    expected.map((one): unknown => expect.stringMatching(one)),
  );
});

it.each([
  ["a list of cards", [small, small], "nodes[4].gpu"],
  ["no card", undefined, "inference.hostname"],
])("names one problem for a node with %s", (_, gpu, path) => {
  const nodes = nodesWithCards({}).map((node) => ("gpu" in node ? { ...node, gpu } : node));
  expect(validate(settingsInput({ nodes })).problems).toMatchObject([{ path }]);
});

it("an exemption allows the old card of one node, and not that of a second node", () => {
  const { name } = nodesWithCards(gtx1080, gtx1080)[4] as { name: string };
  const exemption = offeredExemption("gpus-are-supported", `node '${name}'`);
  expect(verdict([gtx1080, gtx1080], 2_000, [exemption]).map((one) => one.split(":")[0])).toEqual([
    "nodes[5].gpu.deviceId",
  ]);
});

it("lets the pack accept two cards with different driver branches", () => {
  const nodes = JSON.stringify(nodesWithCards({}, { driverBranch: "lts" }));
  expect(rulesConfiguration({ "hybrid:nodes": nodes })).toMatchObject({
    "schematics-fit-their-nodes": { ltsDrivers: ["talos-pve-gpu-1"] },
  });
});

it("labels only the GPU nodes with their system for the operator", () => {
  const stack = settings({ inference: { gpuStack: "gpu-operator" } });
  for (const node of stack.nodes) {
    const { nodeLabels } = machinePatch(stack, node).machine;
    expect(
      ["ID", "VERSION_ID"].flatMap(
        (key) => nodeLabels[`feature.node.kubernetes.io/system-os_release.${key}`] ?? [],
      ),
    ).toEqual(hasGpu(node) ? ["talos", stack.cluster.talosVersion] : []);
  }
});

it("lets the device plugin exit without a driver, so that the kubelet restarts it", () => {
  expect(devicePluginValues().failOnInitError).toBe(true);
});
