import { noPlatform, usesPlatform } from "../../config/platform";
import { validateWith } from "../../config/validate";
import { validate } from "../../platform/settings/validate";
import { exampleInput } from "../support/examples";
import { merged, settingsInput } from "../support/settings";
import { rejections } from "./rejections";

/* A HybridCluster loads the platform only for its sections. So no check of the core's settings may be in the platform. */

const machine = exampleInput("machine");
const [machineNode] = machine["nodes"] as readonly object[];
const withoutRoom = merged(machineNode, {
  machine: { volumesGiB: undefined, dataDisk: undefined },
});

type Case = readonly [condition: string, input: Readonly<Record<string, unknown>>];

const cases: readonly Case[] = [
  ["public clients at home", settingsInput({ sites: { home: { clientCidrs: ["0.0.0.0/0"] } } })],
  ["a machine without room for volumes", { ...machine, apps: undefined, nodes: [withoutRoom] }],
  ...rejections
    .map(([condition, overrides]): Case => [condition, settingsInput(overrides)])
    .filter(([, input]) => !usesPlatform(input)),
];

it.each(cases)("the core alone rejects %s, as it does with the platform", (_condition, input) => {
  const result = validateWith(noPlatform, input);
  expect(result.problems).not.toEqual([]);
  // A finding can have a function.
  expect(JSON.stringify(result)).toBe(JSON.stringify(validate(input)));
});
