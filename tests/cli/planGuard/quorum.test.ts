import { readPlan } from "../../../cli/deploy/guard/readPlan";
import { violations } from "../../../cli/deploy/guard/violations";
import fc from "../../support/properties";
import { applyUrn, clusterResources, machineUrn, type NodeInput, planText } from "./plans";

/** The change of one control plane. */
interface Change {
  readonly kind: "same" | "restart" | "replace" | "delete";
  /** Whether it has the hooks of the gate. */
  readonly isGated: boolean;
  /** Indices of the control planes on which its steps depend. */
  readonly waitsFor: readonly number[];
}

const nameOf = (index: number): string => `cp-${index}`;

const nodeOf = ({ kind, isGated, waitsFor }: Change, index: number): NodeInput => {
  const dependencies = waitsFor.flatMap((other) => [
    machineUrn(nameOf(other)),
    applyUrn(nameOf(other)),
  ]);
  const hooks = isGated ? {} : { hooks: [] };
  const common = { ...hooks, dependencies };
  const machine = {
    same: { dependencies },
    restart: { ...common, action: "update", changed: ["serverType"] },
    replace: { dependencies, action: "replace" },
    delete: { dependencies, action: "delete" },
  } as const;
  return {
    name: nameOf(index),
    machine: machine[kind],
    configuration: kind === "replace" ? hooks : {},
  };
};

const violatedRules = (changes: readonly Change[], rotation = 0): readonly string[] => {
  const all = clusterResources(changes.map(nodeOf));
  const rotated = [...all.slice(rotation), ...all.slice(0, rotation)];
  return violations(readPlan(planText(rotated)), "2026-11-21").map(({ rule }) => rule);
};

/**
 * Simulates all orders in which the engine can begin and end the steps, independently of the code under test. A
 * member is unavailable from the beginning of its step until the end, or permanently.
 *
 * @returns the minimum number of available members
 */
function minimumVoters(changes: readonly Change[]): number {
  const isPermanent = ({ kind, isGated }: Change): boolean => kind === "delete" || !isGated;
  const visited = new Set<string>();
  let minimum = changes.length;
  const simulate = (states: readonly ("idle" | "busy" | "done")[]): void => {
    const key = states.join();
    if (visited.has(key)) return;
    visited.add(key);
    const unavailable = changes.filter((change, index) => {
      if (change.kind === "same") return false;
      return states[index] === "busy" || (states[index] === "done" && isPermanent(change));
    });
    minimum = Math.min(minimum, changes.length - unavailable.length);
    changes.forEach((change, index) => {
      const setState = (state: "busy" | "done"): void => {
        simulate(states.with(index, state));
      };
      if (states[index] === "busy") setState("done");
      if (states[index] !== "idle") return;
      const isDeletion = change.kind === "delete";
      const isReady = isDeletion
        ? changes.every((other, at) => other.kind === "delete" || states[at] === "done")
        : change.waitsFor.every(
            (other) => changes[other]?.kind === "delete" || states[other] === "done",
          );
      const needsGate = change.kind === "restart" && change.isGated;
      const isGateClosed = changes.some(
        (other, at) => other.kind === "restart" && other.isGated && states[at] === "busy",
      );
      if (isReady && !(needsGate && isGateClosed)) setState("busy");
    });
  };
  simulate(changes.map(() => "idle"));
  return minimum;
}

const changeAt = (index: number): fc.Arbitrary<Change> =>
  fc.record({
    kind: fc.constantFrom("same", "restart", "replace", "delete"),
    isGated: fc.boolean(),
    waitsFor: fc.subarray(Array.from({ length: index }, (_, earlier) => earlier)),
  });

const plans = fc
  .integer({ min: 1, max: 5 })
  .chain((count) => fc.tuple(...Array.from({ length: count }, (_, index) => changeAt(index))));

const quorumOf = (voters: number): number => Math.floor(voters / 2) + 1;

/** The only control plane may restart behind its gate. */
const losesQuorum = (changes: readonly Change[]): boolean =>
  minimumVoters(changes) < quorumOf(changes.length) &&
  !(changes.length === 1 && changes.every(({ kind, isGated }) => kind === "restart" && isGated));

describe("the rule quorum", () => {
  it("applies if any order of the steps loses the quorum", async () => {
    let losing = 0;
    let safe = 0;
    await fc.assert(
      fc.property(plans, fc.nat(20), (changes, rotation) => {
        const isLost = losesQuorum(changes);
        const isRefused = violatedRules(changes, rotation).includes("quorum");
        if (isLost) {
          losing += 1;
          expect(isRefused).toBe(true);
        } else safe += 1;
      }),
      { numRuns: 600 },
    );
    // The random plans must cover both cases.
    expect(losing).toBeGreaterThan(50);
    expect(safe).toBeGreaterThan(50);
  });

  it("applies only if an order of the steps loses the quorum, for a chain of dependent control planes", async () => {
    const chain = fc.integer({ min: 1, max: 5 }).chain((count) =>
      fc.tuple(
        ...Array.from({ length: count }, (_, index) =>
          changeAt(index).map((change): Change => ({
            ...change,
            waitsFor: Array.from({ length: index }, (__, earlier) => earlier),
          })),
        ),
      ),
    );
    await fc.assert(
      fc.property(chain, (changes) => {
        const isLost = losesQuorum(changes);
        expect(violatedRules(changes).includes("quorum")).toBe(isLost);
      }),
      { numRuns: 400 },
    );
  });

  const gatedRestart = (...waitsFor: readonly number[]): Change => ({
    kind: "restart",
    isGated: true,
    waitsFor,
  });
  const replacement = (...waitsFor: readonly number[]): Change => ({
    kind: "replace",
    isGated: true,
    waitsFor,
  });
  const same: Change = { kind: "same", isGated: true, waitsFor: [] };

  it.each<{ readonly plan: string; readonly changes: readonly Change[]; readonly isLost: boolean }>(
    [
      {
        plan: "three gated restarts",
        changes: [gatedRestart(), gatedRestart(), gatedRestart()],
        isLost: false,
      },
      { plan: "one replacement", changes: [replacement(), same, same], isLost: false },
      {
        plan: "two dependent replacements",
        changes: [replacement(), replacement(0), same],
        isLost: false,
      },
      {
        plan: "two independent replacements",
        changes: [replacement(), replacement(), same],
        isLost: true,
      },
      {
        plan: "a replacement and an independent restart",
        changes: [replacement(), gatedRestart(), same],
        isLost: true,
      },
      {
        plan: "a gated restart of one of two control planes",
        changes: [gatedRestart(), same],
        isLost: true,
      },
      {
        plan: "two replacements of five control planes",
        changes: [replacement(), replacement(), same, same, same],
        isLost: false,
      },
      {
        plan: "dependent replacements without a gate",
        changes: [{ ...replacement(), isGated: false }, replacement(0), same],
        isLost: true,
      },
    ],
  )("applies to $plan: $isLost", ({ changes, isLost }) => {
    expect(violatedRules(changes).includes("quorum")).toBe(isLost);
  });

  it("applies to dependent replacements if one uses an output of the other", () => {
    // The engine then deletes the dependent first, so both are unavailable at the same time.
    const from = { dependencies: [machineUrn("cp-0"), applyUrn("cp-0")] };
    const nodes = (
      propertyDependencies: Readonly<Record<string, readonly string[]>>,
    ): NodeInput[] => [
      { name: "cp-0", machine: { action: "replace" } },
      { name: "cp-1", machine: { ...from, action: "replace", propertyDependencies } },
      { name: "cp-2" },
    ];
    const rulesOf = (input: readonly NodeInput[]): readonly string[] =>
      violations(readPlan(planText(clusterResources(input))), "2026-11-21").map(({ rule }) => rule);

    expect(rulesOf(nodes({}))).not.toContain("quorum");
    expect(rulesOf(nodes({ labels: [machineUrn("cp-0")] }))).toContain("quorum");
  });
});

it.each<[Change["kind"], boolean, boolean]>([
  ["restart", true, false],
  ["restart", false, true],
  ["replace", true, true],
  ["delete", true, true],
])("the only control plane: %s, gated: %s, refused: %s", (kind, isGated, isRefused) => {
  const found = violatedRules([{ kind, isGated, waitsFor: [] }]);
  expect([found.includes("quorum"), found.length > 0]).toEqual([isRefused, isRefused]);
});
