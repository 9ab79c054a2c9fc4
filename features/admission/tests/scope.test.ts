import { readFileSync } from "node:fs";
import path from "node:path";
import { hybridStack } from "../../../api";
import { carriedResources } from "../../../cli/commands/restore/move/keys";
import { fatesOf } from "../../../cli/stack/state/resources";
import { type Json, type JsonObject, objectsAt, textAt, valueAt } from "../../../config/base/json";
import { resourceType } from "../../../config/base/pulumi/resourceTypes";
import { parseState } from "../../../config/base/pulumi/state";
import { root } from "../../../config/base/root";
import { clusterAge, markOf } from "../../../config/deployed/state/clusterAge";
import type { Plan } from "../../../config/model/features/plan";
import { parseSettings } from "../../../config/stackSettings";
import { type Rendered, renderStack } from "../../../tests/support/renderStack";
import { features } from "../..";
import { admissionSchema } from "../schema";
import { scopeNote } from "../scopeNote";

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
    const stackFile = textOf("tests/compatibility/50898b88/Pulumi.prod.yaml").replaceAll(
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

it("stays a new cluster if its first deployment is killed before the state has the mark", () => {
  const killed = [{ type: resourceType.stack }, { type: resourceType.persistentAuth }];
  expect([clusterAge(killed), markOf(killed)]).toEqual(["new", markOf([])]);
});

describe("a cluster of 0.7.0", () => {
  const state = parseState(textOf("tests/compatibility/50898b88/state.json"));
  const resources = state.deployment.resources as unknown as readonly JsonObject[];
  const marked = resources.map((resource) =>
    resource["type"] === resourceType.persistentAuth
      ? { ...resource, outputs: { beganAfter: markOf([]) ?? "" } }
      : resource,
  );
  const unset = admissionSchema.parse({});

  it("is refused nothing in a namespace that this release skipped", () => {
    const policy = resources.find(({ urn }) => /Policy::.*hybrid-host-access/.test(urn as string));
    const formerly = selectedBy(policy?.["inputs"], "matchConstraints");
    const plan = planOf(textOf("tests/compatibility/50898b88/Pulumi.prod.yaml"));
    const { prerequisites: [denying, warning, updated] = [], releases = [] } =
      plan.inOlderCluster ?? {};
    const warned = selectedBy(warning, "matchResources");
    expect(warned).toEqual(["default", "gpu-operator", "kube-public"]);
    expect(selectedBy(denying, "matchResources")).toEqual(warned);
    expect([...selectedBy(updated, "matchConstraints"), ...warned]).toEqual(
      expect.arrayContaining(formerly),
    );
    expect(skippedByWebhook(releases[0]?.values)).toEqual(expect.arrayContaining(formerly));
    expect(skippedByWebhook(plan.releases?.[0]?.values)).not.toContain("default");
  });

  it.each([
    ["enforce", false],
    ["warn", true],
  ])("follows 'reservedNamespaces: %s', as a new one does", (value, warns) => {
    const plan = planOf(exampleWith("one-vm", `{ reservedNamespaces: ${value} }`));
    expect(plan.inOlderCluster).toBeUndefined();
    expect(JSON.stringify(plan).includes('"Warn"')).toBe(warns);
  });

  it.each([
    ["older", resources],
    ["new", marked],
  ])("stays %s after a destroy, and after a restore into another stack", (age, deployed) => {
    const all = deployed as unknown as typeof state.deployment.resources;
    const moved = carriedResources(
      { ...state, deployment: { ...state.deployment, resources: all } },
      { stack: "prod", cluster: "hybrid" },
      { stack: "next", cluster: "other" },
    );
    const left = [fatesOf(all).kept, moved] as unknown as readonly JsonObject[][];
    expect(
      left.map((kept) => kept.some(({ type }) => type === resourceType.persistentAuth)),
    ).toEqual([true, true]);
    expect(left.map(clusterAge)).toEqual([age, age]);
  });

  it("is told the opt-in by the run that starts the warnings, and by no other", () => {
    const binding = { urn: "::hybrid:feature:admission$kubernetes:Binding::hybrid-rule-warn" };
    expect(scopeNote(unset, () => resources)).toContain("'reservedNamespaces: enforce'");
    for (const other of [[...resources, binding], marked, []])
      expect(scopeNote(unset, () => other)).toBeUndefined();
    expect(scopeNote({ ...unset, reservedNamespaces: "warn" }, () => resources)).toBeUndefined();
  });

  it("is assumed, with a warning, if the state cannot be read", () => {
    expect(scopeNote(unset, () => undefined)).toContain("'pulumi stack export' failed");
  });
});
