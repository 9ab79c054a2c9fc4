import { readFileSync } from "node:fs";
import { generatedFiles, stackFileKeys } from "../../cli/schema/schemaFiles";
import { nodeDocuments } from "../../components/talos/machineDocuments";
import { changeRules } from "../../config/changeRules";
import { isList, isObject, type Json } from "../../config/json";
import { clusterMtu } from "../../config/planning/mtuChain";
import type { Settings } from "../../config/schema";
import { parseSettings } from "../../config/stackSettings";
import { recordedFile } from "../support/recordedState";

const keys = stackFileKeys();

it("every key of the stack file has a row in config/changeRules.ts", () => {
  const missing = [...keys].filter(([key, { hasKeys }]) => !hasKeys && !(key in changeRules));
  expect(missing.map(([key]) => key)).toEqual([]);
});

it("every row in config/changeRules.ts has a key of the stack file", () => {
  expect(Object.keys(changeRules).filter((key) => !keys.has(key))).toEqual([]);
});

it("a rule refuses every change exactly if its kind is 'refused'", () => {
  const inconsistent = Object.entries(changeRules).filter(
    ([, { kind, refusal }]) =>
      (kind === "refused") !== (refusal !== undefined && refusal.when === undefined),
  );
  expect(inconsistent).toEqual([]);
});

it.each([
  ["`home.proxmox.vlanId`", "**Refused**: Proxmox would move all running VMs at once"],
  ["`[].serverType (site: vps)`", "Node by node."],
  ["`vps.extensions`", "By `make upgrade`."],
  ["`email`", "In place."],
  ["`proxmoxApiToken`", "In place."],
])("the reference shows the rule of %s", (key, rule) => {
  const lines = generatedFiles()["docs/configuration.md"]?.split("\n");
  expect(lines?.find((line) => line.startsWith(`| ${key} |`))).toContain(rule);
});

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
