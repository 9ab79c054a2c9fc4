import { scopeOf } from "../../components/hybridCluster/deletions/engineScope";
import {
  authUrnOf,
  Comparison,
  type Declared,
  type Deployed,
  keyOf,
} from "../../components/hybridCluster/deletions/findings";
import type { JsonObject } from "../../base/json";
import { resourceType } from "../../base/pulumi/resourceTypes";

const urnOf = (name: string, ...types: readonly string[]): string =>
  `urn:pulumi:main::own::${types.join("$")}::${name}`;
const root = urnOf("own-main", resourceType.stack);
const provider = {
  urn: urnOf("demo", "pulumi:providers:kubernetes"),
  outputs: { clusterIdentifier: "demo" },
};

function compare(
  deployed: readonly Omit<Deployed, "type">[],
  declared: readonly Declared[],
): Comparison {
  const all = [provider, ...deployed].map((one) => ({
    type: "",
    provider: `${provider.urn}::1`,
    ...one,
  }));
  const resources = new Map(all.map((one) => [one.urn, one]));
  return new Comparison(
    new Map(declared.map((one) => [one.urn, { aliases: [], ...one }])),
    Object.fromEntries(resources) as JsonObject,
    () => ({ resources, ...scopeOf([], {}, all) }),
  );
}

it.each([
  ["another version of its API", "a.io/v1beta1:Thing", "a.io/v1:Thing", "shop", 1],
  ["a namespace that its kind ignores", "a.io/v1:Thing", "a.io/v1:Thing", "", 1],
  ["the same Helm release", "helm.sh/v3:Release", "helm.sh/v3:Release", "shop", 1],
  ["another namespace", "core/v1:Service", "core/v1:Service", "other", 0],
  ["another API group", "core/v1:Service", "serving.knative.dev/v1:Service", "shop", 0],
  ["a patch", "core/v1:ServicePatch", "core/v1:ServicePatch", "shop", 0],
])("judges a new URN with %s", (_, from, to, namespace, count) => {
  const metadata = { name: "web", namespace };
  const outputs = from.endsWith("Release") ? metadata : { metadata };
  const urn = urnOf("new", `kubernetes:${to}`);
  const identity = { key: keyOf(urn, "web") ?? "", namespace: "shop", cluster: "demo" };
  const comparison = compare(
    [{ urn: urnOf("old", `kubernetes:${from}`), outputs }],
    [{ urn, parent: root, identity }],
  );
  expect(comparison.renames(false)).toHaveLength(count);
});

it("compares an object again only while its other holder is unknown", () => {
  const type = "kubernetes:core/v1:Namespace";
  const [shop, store] = [urnOf("shop", type), urnOf("store", type)];
  const identity = { key: "Namespace shop", cluster: "demo" };
  const undecidedOf = (...declared: readonly Omit<Declared, "parent">[]): readonly string[] => {
    const undecided = new Set(declared.flatMap((one) => (one.identity ? one.urn : [])));
    const comparison = compare(
      [{ urn: shop, outputs: { metadata: { name: "shop" } } }],
      declared.map((one) => ({ ...one, parent: root })),
    );
    expect(comparison.renames(false, undecided)).toEqual([]);
    return [...undecided];
  };
  expect(undecidedOf({ urn: shop, identity })).toEqual([]);
  expect(undecidedOf({ urn: store, identity, aliases: [shop] })).toEqual([]);
  expect(undecidedOf({ urn: shop }, { urn: store, identity })).toEqual([store]);
});

describe("the keys of a cluster", () => {
  const authOf = (name: string) => {
    const parent = authUrnOf(urnOf(name, resourceType.hybridCluster));
    const urn = urnOf(`${name}-auth`, resourceType.persistentAuth, resourceType.machineSecrets);
    return [
      { urn: parent, parent: root },
      { urn, parent, protect: true, identity: { key: keyOf(urn) ?? "" } },
    ];
  };

  it("are not created again under another name, also if the state has nothing else", () => {
    expect(compare(authOf("demo"), authOf("prod")).renames(false)).toEqual([
      expect.stringContaining(`'aliases: [{ name: "demo-auth" }]' to 'prod-auth'`),
    ]);
  });

  it("are created for a further cluster", () => {
    expect(compare(authOf("a"), ["b", "a"].flatMap(authOf)).renames(false)).toEqual([]);
    expect(compare(["a", "b"].flatMap(authOf), authOf("c")).renames(false)).toEqual([]);
  });

  it("get no advice to unprotect them", () => {
    const [error] = compare(authOf("demo"), []).removals("main");
    expect(error).toMatch(/^PersistentAuth 'demo-auth'[^]*Keep its keys/);
    expect(error).not.toContain("unprotect");
  });
});

it.each([
  [true, 1],
  [false, 0],
])("refuses a removed component only with a protected resource (protect: %s)", (protect, count) => {
  const parent = urnOf("shop", "hybrid:apps:App");
  const urn = urnOf("data", "hybrid:apps:App", "kubernetes:core/v1:PersistentVolumeClaim");
  const comparison = compare(
    [
      { urn: parent, parent: root },
      { urn, parent, protect },
    ],
    [],
  );
  expect(comparison.missing()).toHaveLength(2);
  expect(comparison.removals("main")).toHaveLength(count);
});

it.each([
  ["up --stack destroy", {}, true],
  ["-C . refresh --run-program", {}, false],
  ["up -mtest -ctier=2", {}, true],
  ["-C preview destroy --run-program", {}, false],
  ["up --target-replace other", {}, false],
  ["up -t urn:*", {}, false],
  ["up -t urn:**", {}, true],
  ["up", { PULUMI_OPTION_TARGET: "other" }, false],
  ["up --exclude other --exclude-dependents", {}, false],
])("knows whether 'pulumi %s' with %j deletes a resource", (line, env, expected) => {
  const resources = [provider.urn, "other"].map((urn) => ({ urn, type: "" }));
  expect(scopeOf(line.split(" "), env, resources).deletes(provider.urn)).toBe(expected);
});

it.each([
  ["up", ["tainted"]],
  ["up --replace d*", ["db", "tainted"]],
  ["up --target-replace db", ["db", "tainted"]],
])("knows which resources 'pulumi %s' replaces", (line, expected) => {
  const { replaces } = scopeOf(line.split(" "), {}, [{ urn: "tainted", type: "", taint: true }]);
  expect(["db", "tainted"].filter(replaces)).toEqual(expected);
});

it.each([
  ["up", ["parent", "child", "new"]],
  ["up --target parent", ["parent"]],
  ["up --target parent --target-dependents", ["parent", "child", "new"]],
  ["up --target new", ["new"]],
  ["up --exclude child", ["parent", "new"]],
  ["up --exclude child --exclude-dependents", ["parent", "new"]],
])("knows which resources 'pulumi %s' can change", (line, expected) => {
  const resources = [
    { urn: "parent", type: "" },
    { urn: "child", type: "", parent: "parent" },
  ];
  const { isUpdate, includes } = scopeOf(line.split(" "), {}, resources);
  expect([isUpdate, ["parent", "child", "new"].filter(includes)]).toEqual([true, expected]);
});
