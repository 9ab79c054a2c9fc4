import { memoryOnOneVps } from "../../../config/model/cluster/memory";
import { validate } from "../../../platform/settings/validate";
import { prodNodes, settings, settingsInput, vpsNode } from "../../support/settings";

jest.mock("../../../config/model/cluster/memory", () => ({
  ...jest.requireActual<object>("../../../config/model/cluster/memory"),
  memoryOnOneVps: jest.fn(),
}));

function problemsFor(requestsMiB: number, limitsMiB: number, nodes = settings().nodes): string[] {
  jest.mocked(memoryOnOneVps).mockReturnValue({ requestsMiB, limitsMiB });
  return validate(settingsInput({ nodes })).problems.map(({ message }) => message);
}

describe("vpsMemory", () => {
  test("rejects more than 70 % of the memory of a VPS", () => {
    expect(problemsFor(5_734, 12_288)).toEqual([]);
    expect(problemsFor(5_735, 12_288)).toEqual([
      "expected memory requests of at most 5734 MiB on a VPS (70 % of cpx31), got 5735",
    ]);
    expect(problemsFor(5_735, 12_289)).toHaveLength(2);
  });

  test("accepts a further worker of a small type", () => {
    const smaller = vpsNode({
      name: "talos-vps-0",
      role: "worker",
      serverType: "cpx21",
      localPathGiB: 0,
    });
    expect(problemsFor(3_000, 3_000, [...Object.values(prodNodes), smaller])).toEqual([]);
  });

  test("compares with the smallest control plane", () => {
    const nodes = settings().nodes.map((node, index) =>
      index === 1 ? { ...node, serverType: "cpx21" as const } : node,
    );
    expect(problemsFor(3_000, 3_000, nodes)).toEqual([
      "expected memory requests of at most 2867 MiB on a VPS (70 % of cpx21), got 3000",
    ]);
  });
});
