import { readdirSync } from "node:fs";
import path from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { charts } from "../../catalog";
import { renderedFiles } from "../../cli/deploy/render/renderedFiles";
import { featureType } from "../../config/deployed/state/features";
import type { Features } from "../../platform/plans/feature";
import { featureFile } from "../../platform/plans/featureFile";
import { root } from "../../base/root";
import type { Settings } from "../../config/sections/settings";
import { settingsSchema } from "../../platform/settings/schema";
import { validate } from "../../platform/settings/validate";
import { features } from "../../platform/features";
import { exampleInput, exampleNames } from "../support/examples";
import { exampleSections, recordStack, type Sections } from "../support/featureExamples";
import { everything } from "../support/programGraph";
import type { RecordedRun, Request } from "../support/recordProgram";
import { prodNodes, settingsInput } from "../support/settings";
import { notes } from "./fixtures/notes";
import { packViolations } from "./packViolations";
import { planFaults } from "./planFaults";

/* What holds for every folder of `platform/features/`. `lab/tests/kubernetes/program.test.ts` deploys the same examples. */

const { vpsCp0, vpsCp1, homeCp0, homeWorker0 } = prodNodes;
const smallest = settingsInput({
  nodes: [vpsCp0, vpsCp1, homeCp0, homeWorker0],
  dns: undefined,
  inference: undefined,
  gateway: undefined,
});

/** The clusters in which each example must work. */
const shapes: Readonly<Record<string, Sections>> = {
  "all services of the core": settingsInput(everything),
  ...Object.fromEntries(exampleNames.map((name) => [`the example ${name}`, exampleInput(name)])),
};

function validSettings(sections: Sections, list: Features): Settings {
  const { settings, problems } = validate(sections, list);
  if (settings !== undefined) return settings;
  throw new Error(problems.map((one) => `${one.path}: ${one.message}`).join("\n"));
}

const withExamples = (shape: Sections, keys: readonly string[]): Sections =>
  Object.entries(features)
    .filter(([key]) => keys.includes(key))
    .reduce((all, [, feature]) => ({ ...all, ...exampleSections(features, feature) }), shape);

/** The keys of all features, in few groups that the cluster has room for. A run of program and pack takes seconds. */
function fittingGroups(shape: Sections): readonly (readonly string[])[] {
  const groups: string[][] = [];
  for (const key of Object.keys(features)) {
    const group = groups.find(
      (keys) => validate(withExamples(shape, [...keys, key]), features).settings !== undefined,
    );
    if (group === undefined) groups.push([key]);
    else group.push(key);
  }
  return groups;
}

/** The rules that limit the sum of all volumes. */
const exceedsTotal =
  /^(hetzner-volumes-are-capped|claims-per-site-are-bounded|monthly-cost-is-within-budget):/;

/** Each feature must keep the limits of the cluster, but they need not keep them together. */
async function expectToPass(shape: Sections, keys: readonly string[]): Promise<void> {
  const sections = withExamples(shape, keys);
  const { requests } = await recordStack(sections, features);
  expect(requests.map(({ type }) => type)).toEqual(expect.arrayContaining(keys.map(featureType)));
  const violations = await packViolations(sections, requests);
  const divides = keys.length > 1 && violations.some((one) => exceedsTotal.test(one));
  expect([keys, violations.filter((one) => !(divides && exceedsTotal.test(one)))]).toEqual([
    keys,
    [],
  ]);
  if (!divides) return;
  const half = Math.ceil(keys.length / 2);
  for (const part of [keys.slice(0, half), keys.slice(half)]) await expectToPass(shape, part);
}

/** A client certificate is secret, and differs in each run. */
const comparable = ({ requests }: RecordedRun): readonly string[] =>
  requests
    .map((request) =>
      JSON.stringify(
        { ...request, dependsOn: request.dependsOn.toSorted() },
        (_, value: unknown) => (pulumi.runtime.isRpcSecret(value) ? "[secret]" : value),
      ),
    )
    .sort();

const outputNames = ({ requests }: RecordedRun): readonly string[] =>
  requests
    .filter(({ type, kind }) => type === "pulumi:pulumi:Stack" && kind === "outputs")
    .flatMap(({ properties }) => Object.keys(properties));

describe("the list of features", () => {
  let withoutList: RecordedRun;
  beforeAll(async () => {
    withoutList = await recordStack(smallest, {});
  });

  it("has each folder of platform/features/", () => {
    const folders = readdirSync(path.join(root, "platform", "features"), { withFileTypes: true })
      .filter((entry) => entry.isDirectory())
      .map(({ name }) => name);
    expect(Object.keys(features).sort()).toEqual(folders.sort());
  });

  it("has no key of a section or an output of the core", () => {
    const taken = [...Object.keys(settingsSchema.shape), ...outputNames(withoutList)];
    expect(taken).toEqual(expect.arrayContaining(["vault", "kubeconfig"]));
    expect(Object.keys(features).filter((key) => taken.includes(key))).toEqual([]);
  });

  it("changes no resource, output or rendered file of a stack without their sections", async () => {
    const withList = await recordStack(smallest, features);
    expect(comparable(withList)).toEqual(comparable(withoutList));
    expect(withList.printed).toBe(withoutList.printed);
    for (const sections of Object.values(shapes)) {
      const files = renderedFiles(validSettings(sections, features));
      expect(files).toEqual(renderedFiles(validSettings(sections, {})));
    }
  });
});

for (const [key, feature] of Object.entries(features)) {
  describe(`the feature ${key}`, () => {
    it.each(["component", "rules", "doctor", "purge", "backup", "loss", "up"] as const)(
      "has no %s.ts without a default export",
      (name) => {
        expect(() => featureFile(key, name)).not.toThrow();
      },
    );

    describe.each(Object.entries(shapes))("in a cluster with %s", (_, shape) => {
      const sections = withExamples(shape, [key]);

      it("has a valid example, whose plan keeps the contract and overwrites no rendered file", () => {
        const settings = validSettings(sections, features);
        const plans = (settings.features ?? []).filter((one) => one.key === key);
        expect(plans.map(({ plan }) => planFaults(feature, plan))).toEqual([[]]);
        const names = renderedFiles(settings).map(({ name }) => name);
        expect(names).toEqual([...new Set(names)]);
      });
    });

    it("passes the policy pack without other features", async () => {
      await expectToPass(exampleInput("one-vm"), [key]);
    });
  });
}

it.each(Object.entries(shapes))(
  "every feature passes the policy pack in a cluster with %s",
  async (_, shape) => {
    for (const keys of fittingGroups(shape)) await expectToPass(shape, keys);
  },
);

describe("these checks reject", () => {
  it("a plan that breaks the contract", () => {
    const { plan } = notes();
    const secret = { apiVersion: "v1", kind: "Secret", metadata: { name: "a", namespace: "b" } };
    const broken = { ...plan, namespaces: ["notes"], objects: [secret, secret] };
    const faults = planFaults({ charts: [charts.reloader] }, broken);
    expect([...new Set(faults.map((fault) => fault.split(",")[0]))]).toEqual([
      "chart notes-crds: is not in 'charts'",
      "chart notes: is not in 'charts'",
      "chart reloader: belongs to the core",
      "Secret b/a: is planned twice",
      "Secret b/a: would be in clear",
      "namespace notes-agents: has labels",
      "secret notesToken: is not in 'secrets'",
    ]);
  });

  it("a privileged namespace that no feature declares", async () => {
    const labels = { "pod-security.kubernetes.io/enforce": "privileged" };
    const namespace: Request = {
      type: "kubernetes:core/v1:Namespace",
      name: "agent",
      custom: true,
      kind: "inputs",
      properties: { metadata: { name: "agent", labels } },
      dependsOn: [],
      options: {
        protect: false,
        retainOnDelete: true,
        ignoreChanges: [],
        parent: "::",
        sources: {},
      },
    };
    const rule = "privileged-namespaces-are-allowlisted";
    const violation: unknown = expect.stringMatching(new RegExp(`^${rule}: .*agent`, "s"));
    // All runs share the process of the pack, and must not share its settings.
    const allowed = { ...smallest, policy: { rules: { [rule]: "disabled" } } };
    expect(await packViolations(allowed, [namespace])).not.toContainEqual(violation);
    expect(await packViolations(smallest, [namespace])).toContainEqual(violation);
  });
});
