import { readFileSync } from "node:fs";
import { parse } from "yaml";
import { fullPath, rowsBelow, sectionSchemas } from "../../../cli/schema/keyRows";
import { generatedFiles } from "../../../cli/schema/schemaFiles";
import { nodeDocuments } from "../../../components/talosNode/machineConfig/machineDocuments";
import { changeRules } from "../../../config/sections/changeRules";
import type { Features } from "../../../platform/plans/feature";
import { stackSchemaOf } from "../../../platform/settings/schema";
import { isList, isObject, type Json, objectAt } from "../../../base/json";
import { clusterMtu } from "../../../config/model/network/mtuChain";
import type { Settings } from "../../../config/sections/settings";
import { parseSettings } from "../../../platform/stackFile/stackSettings";
import { features } from "../../../platform/features";
import { madeUpFeatures } from "../../support/madeUpFeatures";
import { recordedFile } from "../../support/recordedState";
import { settings as defaultSettings } from "../../support/settings";

/** Every key of the stack file, each with whether the schema has keys below it. */
function stackFileKeys(features: Features): ReadonlyMap<string, { readonly hasKeys: boolean }> {
  const paths = Object.entries(sectionSchemas(features)).flatMap(([key, schema]) => [
    key,
    ...rowsBelow("", objectAt(schema)).map((row) => fullPath(key, row)),
  ]);
  const hasKeys = (path: string): boolean =>
    paths.some((other) => other.startsWith(`${path}.`) || other.startsWith(`${path}[]`));
  return new Map(
    [...paths, ...stackSchemaOf(features).secretKeys].map((path) => [
      path,
      { hasKeys: hasKeys(path) },
    ]),
  );
}

describe.each([
  ["the program's features", features],
  ["made-up features", madeUpFeatures],
])("with %s", (_, list) => {
  const keys = stackFileKeys(list);
  const rules = stackSchemaOf(list).changeRules;

  it("every key has a row in config/sections/changeRules.ts, or in `changes` of its feature", () => {
    const missing = [...keys].filter(([key, { hasKeys }]) => !hasKeys && !(key in rules));
    expect(missing.map(([key]) => key)).toEqual([]);
  });

  it("every row has a key of the stack file", () => {
    expect(Object.keys(rules).filter((key) => !keys.has(key))).toEqual([]);
  });

  it("a rule refuses every change exactly if its kind is 'refused'", () => {
    const inconsistent = Object.entries(rules).filter(
      ([, { kind, refusal }]) =>
        (kind === "refused") !== (refusal !== undefined && refusal.when === undefined),
    );
    expect(inconsistent).toEqual([]);
  });

  it("the reference states a refusal for each fixed setting of a feature's example", () => {
    const fixed = Object.entries(list).flatMap(([key, feature]) => {
      const plan = feature.plan(
        feature.schema.parse(parse(feature.example)),
        defaultSettings(),
        [],
      );
      return (plan.fixedSettings ?? []).map(({ path }) =>
        `${key}.${path}`.replaceAll(/\[\d+\]/g, "[]"),
      );
    });
    expect(fixed.filter((key) => rules[key]?.refusal === undefined)).toEqual([]);
  });
});

/** The items below "Changes:" that name a key. */
const listedRules = (key: string): readonly string[] =>
  (generatedFiles()["docs/reference/configuration.md"]?.match(/^- `.*/gm) ?? []).filter((line) =>
    line.split("`: ")[0]?.concat("`").includes(`\`${key}\``),
  );

it.each([
  ["home.proxmox.vlanId", "**Refused** ([nodes.md](../runbooks/nodes.md#another-bridge-or-vlan))."],
  ["home.proxmox.diskDatastore", "**Refused**: a VM keeps its disks."],
  ["[].serverType", "Node by node."],
  ["vps.extensions", "By `hybrid upgrade`."],
  ["galera", "Node by node."],
  ["hcloudToken", "It must belong to the same project."],
])("the reference shows the rule of %s", (key, rule) => {
  expect(listedRules(key)).toEqual([expect.stringContaining(rule)]);
});

it.each(["email", "proxmoxApiToken", "home.proxmox"])(
  "the reference lists no rule for %s",
  (key) => {
    expect(listedRules(key)).toEqual([]);
  },
);

/** Copies of a value, each with one other scalar and the path of that scalar. */
function mutations(value: Json, path: string): readonly (readonly [string, Json])[] {
  if (isList(value)) {
    return value.flatMap((item, index) =>
      mutations(item, `${path}[]`).map(([at, other]) => [at, value.with(index, other)] as const),
    );
  }
  if (isObject(value)) {
    return Object.entries(value).flatMap(([key, item]) =>
      mutations(item, path === "" ? key : `${path}.${key}`).map(
        ([at, other]) => [at, { ...value, [key]: other }] as const,
      ),
    );
  }
  if (path === "nodes[].serverType") return [[path, "cpx51"]];
  if (typeof value === "string") return [[path, `${value}0`]];
  return [[path, typeof value === "number" ? value + 1 : !value]];
}

/** The nearest row at or above a path. */
const ruleKeyOf = (path: string): string =>
  path in changeRules || path === "" ? path : ruleKeyOf(path.replace(/(\[\]|\.?[^.[\]]+)$/, ""));

it("no key with the rule 'in place' changes the machine config of a node", () => {
  const running = parseSettings(readFileSync(recordedFile("576cf37", "Pulumi.prod.yaml"), "utf8"));
  const documentsOf = (settings: Settings): string =>
    JSON.stringify(
      settings.nodes.map((node) => nodeDocuments(settings, node, clusterMtu(settings.sites))),
    );
  const before = documentsOf(running);
  const reachingNodes = mutations(running as unknown as Json, "")
    .map(([path, settings]) => [ruleKeyOf(path), settings as unknown as Settings] as const)
    // Another name or site is another node.
    .filter(([key]) => key !== "nodes[].name" && key !== "nodes[].site")
    .flatMap(([key, settings]) => (documentsOf(settings) === before ? [] : [key]));
  expect(reachingNodes).toEqual(expect.arrayContaining(["registryMirrors", "sites.home.gateway"]));
  expect(reachingNodes.filter((key) => changeRules[key]?.kind === "in place")).toEqual([]);
});
