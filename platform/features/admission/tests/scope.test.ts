import { readFileSync } from "node:fs";
import path from "node:path";
import { hybridStack } from "../../../../api";
import { type Json, type JsonObject, objectsAt, textAt, valueAt } from "../../../../base/json";
import { resourceType } from "../../../../base/pulumi/resourceTypes";
import { upgradeVariable } from "../../../../config/run/repairRun";
import { restoreVariable } from "../../../../config/run/restoreRun";
import { parseState } from "../../../../base/pulumi/state";
import { root } from "../../../../base/root";
import {
  enforcesInReserved,
  isOfAdmission,
  specialNamespaces,
} from "../../../plans/deployedAdmission";
import type { Plan } from "../../../../config/model/plans/plan";
import { parseSettings } from "../../../stackFile/stackSettings";
import { recordedText } from "../../../../tests/support/recordedState";
import { type Rendered, renderStack } from "../../../../tests/support/renderStack";
import { features } from "../..";
import check from "../up";

let mockState: readonly JsonObject[] | undefined = [];
let mockJournalEnforces = false;
jest.mock("../../../../base/pulumi/stackState", () => ({
  ...jest.requireActual<object>("../../../../base/pulumi/stackState"),
  exportedResources: () => mockState,
}));
jest.mock("../../../../config/run/restoreRun", () => ({
  ...jest.requireActual<object>("../../../../config/run/restoreRun"),
  restoresEnforcement: () => mockJournalEnforces,
}));

const textOf = (file: string): string => readFileSync(path.join(root, file), "utf8");
const exampleWith = (shape: string, admission: string): string =>
  `${textOf(`examples/Pulumi.${shape}.yaml`)}  hybrid:admission: ${admission}\n`;

function planOf(stackFile: string): Plan {
  const settings = parseSettings(stackFile, "main", undefined, root, features);
  return settings.features?.find(({ key }) => key === "admission")?.plan ?? {};
}

const selectedBy = (object: unknown, field: "matchConstraints" | "matchResources"): string[] =>
  objectsAt(object as Json, "spec", field, "namespaceSelector", "matchExpressions").flatMap(
    ({ values }) => values as string[],
  );

const skippedByWebhook = (values: unknown): Json | undefined =>
  valueAt(values as Json, "validatingWebhookExemptNamespacesLabels", "kubernetes.io/metadata.name");

const isPolicy = ({ type }: Rendered): boolean => type.endsWith(":ValidatingAdmissionPolicy");
const isIn = (component: string, { parents }: Rendered): boolean =>
  parents[0]?.includes(`:${component}::`) === true;

describe("a new cluster", () => {
  beforeEach(() => {
    jest.spyOn(console, "warn").mockReturnValue();
  });

  it.each([
    ["one-vm", exampleWith("one-vm", "{}")],
    ["one-vps", exampleWith("one-vps", "{}")],
    ["machine", exampleWith("machine", "{ gatekeeper: true }")],
    ["complete", textOf("examples/complete/Pulumi.home.yaml")],
  ])("%s: skips exactly the namespaces that its platform creates", async (_, stackFile) => {
    const rendered = await renderStack(stackFile, hybridStack);
    const created = rendered
      .filter(({ type }) => type.endsWith(":Namespace"))
      .filter((namespace) => !isIn("App", namespace))
      .map(({ inputs }) => textAt(inputs, "metadata", "name"))
      .filter((name) => !name.startsWith("tenant-"));
    const ofAdmission = rendered.filter((resource) => isIn("admission", resource));
    const lists = ofAdmission
      .filter(isPolicy)
      .map(({ inputs }) => selectedBy(inputs, "matchConstraints").join(" "));
    const expected = [...created, "kube-node-lease", "kube-system"].sort().join(" ");
    expect([...new Set(lists)]).toEqual([expected]);
    expect(JSON.stringify(ofAdmission)).not.toContain('"Warn"');
  });

  it("skips a namespace before its operator is installed, and DNS waits for neither Vault nor Gatekeeper", async () => {
    const stackFile = recordedText("50898b88", "Pulumi.prod.yaml").replaceAll(
      /^ {2}\S+:\n {4}secure: .*\n/gm,
      "",
    );
    const rendered = await renderStack(stackFile, hybridStack);
    const idOf = ({ type, name }: Rendered): string => `${type}::${name}`;
    const byId = new Map(rendered.map((resource) => [idOf(resource), resource]));
    const earlierThan = (resource: Rendered): readonly Rendered[] => {
      const found = new Set([resource]);
      for (const { dependsOn } of found)
        for (const other of dependsOn.flatMap((id) => byId.get(id) ?? [])) found.add(other);
      return [...found];
    };
    const policies = rendered.filter((resource) => isIn("admission", resource)).filter(isPolicy);
    const releases = rendered
      .filter(({ type }) => type === resourceType.release)
      .filter(({ parents }) => /GaleraDns|GpuInference|:feature:/.test(parents[0] ?? ""));
    const early = releases.filter((release) => {
      const earlier = earlierThan(release);
      return !policies.every((policy) => earlier.includes(policy));
    });
    expect(releases.length).toBeGreaterThan(10);
    expect(early.map(idOf)).toEqual([]);
    const beforeDns = releases
      .filter((release) => isIn("GaleraDns", release))
      .flatMap(earlierThan)
      .filter((other) => isIn("Vault", other) || other.inputs["chart"] === "gatekeeper");
    expect(beforeDns.map(idOf)).toEqual([]);
  });
});

const recorded = (commit: string): readonly JsonObject[] =>
  parseState(textOf(`tests/compatibility/${commit}/state.json`)).deployment
    .resources as unknown as readonly JsonObject[];

/** The resources of admission, as a state has them. */
async function deploymentOf(admission: string): Promise<readonly JsonObject[]> {
  const rendered = await renderStack(exampleWith("one-vm", admission), hybridStack);
  return rendered
    .filter((resource) => isIn("admission", resource))
    .map(({ type, name, inputs }) => ({
      urn: `urn:pulumi:main::hybrid::hybrid:feature:admission$${type}::${name}`,
      type,
      inputs,
    }));
}

describe("the enforcement in the reserved namespaces", () => {
  const states: Record<string, readonly JsonObject[] | undefined> = {
    "0.8.0": recorded("09aa349a"),
    "0.7.0": recorded("50898b88"),
    "0.4.0": recorded("2984b9e6"),
    "no admission": recorded("f328bef9"),
    "a lost cluster": [],
    "an unreadable state": undefined,
  };
  const modeOf = (resources: readonly JsonObject[]): readonly boolean[] => {
    const release = resources.filter(({ type }) => type === resourceType.release);
    expect(release).toHaveLength(1);
    return [enforcesInReserved(resources), enforcesInReserved(release)];
  };
  /** The other resources of a release can need a migration first. */
  const ofAdmissionIn = (name: string): readonly JsonObject[] | undefined =>
    states[name]?.filter((resource) => isOfAdmission(textAt(resource, "urn")));
  const { env } = process;

  beforeAll(async () => {
    jest.spyOn(console, "warn").mockReturnValue();
    states["enforce"] = await deploymentOf("{ gatekeeper: true }");
    states["warn"] = await deploymentOf("{ gatekeeper: true, reservedNamespaces: warn }");
  });
  afterEach(() => {
    process.env = env;
    mockState = [];
    mockJournalEnforces = false;
  });

  it("is the default of the policies and of Gatekeeper, whatever the state has", async () => {
    mockState = ofAdmissionIn("0.7.0");
    expect(modeOf(await deploymentOf("{ gatekeeper: true }"))).toEqual([true, true]);
    expect(modeOf(states["warn"] ?? [])).toEqual([false, false]);
  });

  it("is found in a state only where it has begun", () => {
    const enforcing = Object.keys(states).filter((name) => enforcesInReserved(states[name]));
    expect(enforcing).toEqual(["0.8.0", "enforce"]);
  });

  it.each([
    [restoreVariable, "0.7.0", false],
    [restoreVariable, "a lost cluster", false],
    [restoreVariable, "an unreadable state", false],
    [restoreVariable, "enforce", true],
    [upgradeVariable, "warn", false],
    [upgradeVariable, "enforce", true],
  ])("in a run with %s and the state of %s: %s", async (variable, state, enforces) => {
    process.env = { ...env, [variable]: variable === upgradeVariable ? "{}" : "true" };
    mockState = ofAdmissionIn(state);
    expect(modeOf(await deploymentOf("{ gatekeeper: true }"))).toEqual([enforces, enforces]);
  });

  it("returns with a lost cluster that had it", async () => {
    process.env = { ...env, [restoreVariable]: "true" };
    mockJournalEnforces = true;
    expect(modeOf(await deploymentOf("{ gatekeeper: true }"))).toEqual([true, true]);
  });

  it("with `warn`, refuses nothing in a namespace that 0.7.0 skipped", () => {
    const stackFile = recordedText("50898b88", "Pulumi.prod.yaml");
    const { prerequisites: [denying, warning, updated] = [], releases = [] } =
      planOf(stackFile).beforeEnforcement ?? {};
    const formerly = specialNamespaces(recorded("50898b88")) ?? [];
    const warned = selectedBy(warning, "matchResources");
    expect(warned).toEqual(["default", "gpu-operator", "kube-public"]);
    expect(selectedBy(denying, "matchResources")).toEqual(warned);
    expect([...selectedBy(updated, "matchConstraints"), ...warned]).toEqual(
      expect.arrayContaining([...formerly]),
    );
    expect(skippedByWebhook(releases[0]?.values)).toEqual(expect.arrayContaining([...formerly]));
  });

  describe("in hybrid up", () => {
    const administrator = () => Promise.reject(new Error("no API server responds"));
    const context = { stack: "main", administrator, interruption: new AbortController().signal };
    const up = async (before: string, after: string): Promise<readonly string[]> => {
      const on = (side: string, name: string) =>
        (states[name] ?? []).map(({ urn, type, inputs }) => ({ urn, type, [side]: { inputs } }));
      const resources = [...on("before", before), ...on("after", after)];
      return check({ stack: "main", resources } as never, context as never);
    };

    it.each(["0.7.0", "no admission", "warn"])(
      "does not start after %s if the cluster cannot be checked",
      async (before) => {
        await expect(up(before, "enforce")).rejects.toThrow(
          /could not be checked: no API server responds\. Nothing was deployed.*reservedNamespaces warn/s,
        );
      },
    );

    it.each([
      ["a lost cluster", "enforce"],
      ["enforce", "enforce"],
      ["enforce", "warn"],
      ["0.7.0", "warn"],
      ["warn", "no admission"],
    ])("asks no cluster from %s to %s", async (before, after) => {
      expect(await up(before, after)).toEqual([]);
    });
  });
});
