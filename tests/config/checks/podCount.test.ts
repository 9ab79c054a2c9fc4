import { validate } from "../../../platform/settings/validate";
import { features } from "../../../platform/features";
import { exampleInput } from "../../support/examples";

const maxPods = (value: number): object => ({
  machine: { kubelet: { extraConfig: { maxPods: value } } },
});

/** The warnings about pods for an example with large nodes and small applications. */
function warningsOf(example: string, count: number, talosPatches: object = {}): readonly string[] {
  const input = exampleInput(example);
  const nodes = (input["nodes"] as readonly { site: string }[]).map((node) => ({
    ...node,
    ...(node.site === "home" ? { memoryMiB: 65_536 } : { serverType: "cpx62" }),
  }));
  const apps = Array.from({ length: count / 10 }, (_, index) => ({
    name: `site-${index}`,
    image: "registry.example.org/site:1.0.0",
    port: 8080,
    replicas: 10,
    memoryMiB: 32,
    memoryLimitMiB: 32,
  }));
  const { problems, warnings } = validate({ ...input, nodes, apps, talosPatches }, features);
  expect(problems).toEqual([]);
  return warnings
    .filter(({ message }) => message.includes("maxPods"))
    .map(({ message, fix }) => `${message}. Fix: ${fix}`);
}

it.each([
  ["one-vm", "at home"],
  ["one-vps", "on the VPS"],
])("warns of 100 pods of applications in %s, and refuses nothing", (example, site) => {
  expect(warningsOf(example, 70)).toEqual([]);
  expect(warningsOf(example, 100)).toEqual([
    expect.stringMatching(
      `at most 110 pods ${site}.*got 100 of applications and [23]\\d for the platform.*maxPods: 250`,
    ),
  ]);
});

it("takes the last maxPods of the patches of a node", () => {
  expect(warningsOf("one-vm", 100, { all: [maxPods(250)] })).toEqual([]);
  expect(warningsOf("one-vm", 100, { worker: [maxPods(250)] })).toHaveLength(1);
  expect(warningsOf("one-vm", 100, { all: [maxPods(250)], "home-0": [maxPods(90)] })).toEqual([
    expect.stringContaining("at most 90 pods"),
  ]);
});

it("advises only a node beyond the addresses of a node's pod network", () => {
  expect(warningsOf("one-vm", 250, { all: [maxPods(500)] })).toEqual([
    expect.stringMatching(/at most 250 pods.*add a node$/),
  ]);
});

it("adds up the nodes of a site", () => {
  expect(warningsOf("home", 250)).toEqual([]);
  expect(warningsOf("home", 300)).toEqual([expect.stringContaining("at most 330 pods")]);
});
