import * as pulumi from "@pulumi/pulumi";
import { warnOfOldEngine } from "../../../components/shared/run/oldEngine";

jest.mock("@pulumi/pulumi", () => ({ requirePulumiVersion: jest.fn(), log: { warn: jest.fn() } }));

it.each([
  ['2 UNKNOWN: Pulumi CLI version 3.259.0 does not satisfy the version range ">=3.277.0"', 1],
  ["14 UNAVAILABLE: Connection dropped", 0],
])("warns only if the engine calls itself too old: %s", async (answer, count) => {
  const warn = jest.mocked(pulumi.log.warn).mockClear();
  jest.mocked(pulumi.requirePulumiVersion).mockRejectedValue(new Error(answer));
  warnOfOldEngine();
  await new Promise(setImmediate);
  expect(warn.mock.calls).toEqual(Array(count).fill([expect.stringContaining("can hang")]));
});
