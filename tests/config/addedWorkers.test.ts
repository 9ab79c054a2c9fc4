import { allNodes } from "../../config/model/nodes/allNodes";
import { topologyOf } from "../../config/model/nodes/topology";
import { formatProblem } from "../../config/problems/configError";
import { validate } from "../../platform/settings/validate";
import { settingsInput } from "../support/settings";

type Written = Readonly<Record<string, unknown>>;

const whole = settingsInput();
const wholeNodes = whole["nodes"] as readonly Written[];
const gpuNode = wholeNodes.find((node) => "gpu" in node) ?? {};
const listed = { ...whole, nodes: wholeNodes.filter((node) => node !== gpuNode) };
const vm = {
  name: "extra",
  site: "home",
  role: "worker",
  address: "10.2.2.9",
  vmId: 2209,
  cores: 4,
  memoryMiB: 8192,
};

const errorsOf = (input: Written, ...addedWorkers: readonly unknown[]): readonly string[] =>
  validate(input, undefined, { addedWorkers }).problems.map((problem) => formatProblem(problem));

it("carries added workers apart from the nodes, with their defaults", () => {
  const { settings, problems } = validate(listed, undefined, { addedWorkers: [gpuNode, vm] });
  expect(problems).toEqual([]);
  expect(settings?.nodes).toHaveLength(wholeNodes.length - 1);
  expect(settings?.addedWorkers?.[1]).toMatchObject({ name: "extra", systemDiskGiB: 64 });
  expect(allNodes(settings ?? {}).map(({ name }) => name)).toContain(gpuNode["name"]);
  expect(topologyOf(settings ?? {}).bulk.map(({ name }) => name)).not.toContain("extra");
});

it("names the TalosNode in the path and the fix of an invalid value", () => {
  expect(errorsOf(whole, { ...vm, cores: 1 })).toEqual([
    expect.stringMatching(
      /^node\.cores of the TalosNode extra: .*\n +fix: set node\.cores of the TalosNode extra to /,
    ),
  ]);
});

it("compares added workers with each other", () => {
  expect(errorsOf(whole, vm, { ...vm, name: "second", address: "10.2.2.10" })).toEqual([
    expect.stringMatching(
      /^node\.vmId of the TalosNode second: .*node\.vmId of the TalosNode extra uses/,
    ),
  ]);
});
