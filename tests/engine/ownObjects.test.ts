import { type Json, objectsAt, textAt, valueAt } from "../../base/json";
import { EngineProject } from "../support/engine";

let steps: readonly Json[] = [];

beforeAll(async () => {
  const project = EngineProject.ofFixture("ownObjects");
  try {
    project.createStack("test");
    const { code, stdout } = await project.pulumi(["preview", "--stack", "test", "--json"]);
    if (code !== 0) throw new Error(stdout);
    steps = objectsAt(JSON.parse(stdout) as Json, "steps");
  } finally {
    project.dispose();
  }
});

function inputOf(name: string, ...path: readonly string[]): Json | undefined {
  const step = steps.find((one) => textAt(one, "urn").endsWith(`::${name}`));
  if (step === undefined) throw new RangeError(`no resource '${name}'`);
  return valueAt(step, "newState", "inputs", ...path);
}

const waitFor = (value: string): string =>
  `["jsonpath={.status.updatedReplicas}${value}","jsonpath={.status.readyReplicas}${value}"]`;

it.each([
  ["recreate", "hybrid", waitFor("=1")],
  ["secret-spec", "hybrid", waitFor("=2")],
  ["autoscaled", "hybrid", waitFor("")],
  ["of-chart", "hybrid", waitFor("=1")],
  ["stopped", "hybrid", undefined],
  ["rolling", "hybrid", undefined],
  ["skipped", "hybrid", undefined],
  ["no-metadata", "hybrid", undefined],
  ["job", "hybrid", undefined],
  ["own-annotations", "mine", "condition=Available"],
  ["other-cluster", undefined, undefined],
  ["replaced", undefined, undefined],
  ["patch", undefined, undefined],
  ["expiring", undefined, undefined],
  ["definition", undefined, undefined],
])("the owner's object '%s' has the field manager %s and waits for %s", (name, ...expected) => {
  const annotations = ["patchFieldManager", "waitFor"].map((key) =>
    inputOf(name, "metadata", "annotations", `pulumi.com/${key}`),
  );
  expect(annotations).toEqual(expected);
});

it("notes the requested version in the description of a release without an exact one", () => {
  expect(["exact", "newest", "range"].map((name) => inputOf(name, "description"))).toEqual([
    undefined,
    "(unpinned chart version)",
    "Mine (unpinned chart version: ^1.2)",
  ]);
});
