import { readEvents } from "../../../cli/deploy/preview/events";
import { previewReport } from "../../../cli/deploy/preview/report";
import { validate } from "../../../platform/settings/validate";
import { exampleInput } from "../../support/examples";
import type { Sections } from "../../support/featureExamples";
import { merged } from "../../support/settings";

/** The records that the plan proposes for a zone with records such as `* A 192.0.2.1`, without the zone's name. */
function proposed(
  lines: readonly string[],
  routes: readonly string[],
  target = "203.0.113.1",
  op = "create",
): readonly string[] {
  const records = lines.map((line) => {
    const [name, type, ...value] = line.split(" ");
    return { name, type, values: [value.join(" ")] };
  });
  const dns = { target, zones: [{ name: "example.org", records }] };
  const { settings, problems } = validate(merged(exampleInput("hybrid"), { dns }) as Sections);
  expect(problems).toEqual([]);
  const type = "kubernetes:gateway.networking.k8s.io/v1:HTTPRoute";
  const hostnames = routes.map((name) => `${name}.example.org`);
  const state = { inputs: { spec: { parentRefs: [{ name: "shared" }], hostnames } } };
  const metadata = { op, type, new: state, ...(op === "same" && { old: state }) };
  const events = readEvents(JSON.stringify({ resourcePreEvent: { metadata } }));
  const report = previewReport("prod", events, {}, [], settings);
  const [, section = ""] =
    /^Names that routes take from a wildcard\n.*\n((?:.+\n?)+)/m.exec(report) ?? [];
  return (section.match(/\S.*/g) ?? []).map((line) =>
    line.replace(/.example.org. +300/, "").replaceAll(/ +/g, " "),
  );
}

const any = "* A 192.0.2.1";
const kept = (...names: readonly string[]): readonly string[] =>
  names.map((name) => `${name} A 192.0.2.1`);

it.each<readonly [string, readonly string[], readonly string[], readonly string[]]>([
  ["a route two levels below", [any], ["shop.eu"], kept("eu", "*.eu", "*.shop.eu")],
  ["a route directly below", [any], ["shop"], kept("*.shop")],
  ["two routes with one parent", [any], ["a.eu", "b.eu"], kept("eu", "*.eu", "*.a.eu", "*.b.eu")],
  ["a route whose parent is a route", [any], ["eu", "a.eu"], kept("*.eu", "*.a.eu")],
  ["a wildcard route", [any], ["*.eu"], kept("eu")],
  [
    "a wildcard of mail servers",
    ["* MX 10 mx.example.net."],
    ["shop"],
    ["shop MX 10 mx.example.net.", "*.shop MX 10 mx.example.net."],
  ],
  [
    "a route below a wildcard route",
    [],
    ["*.apps", "a.b.apps"],
    ["b.apps", "*.b.apps", "*.a.b.apps"].map((name) => `${name} A 203.0.113.1`),
  ],
  ["the proposed records", [any, ...kept("eu", "*.eu", "*.shop.eu")], ["shop.eu"], []],
  ["a parent that a static record has taken", [any, "x.eu TXT text"], ["shop.eu"], []],
  ["a wildcard elsewhere", ["*.us A 192.0.2.1"], ["shop.eu"], []],
])("the plan for %s", (_, records, routes, expected) => {
  expect(proposed(records, routes)).toEqual(expected);
});

it("proposes no record beside the CNAME of a route", () => {
  expect(proposed(["* TXT text"], ["shop"], "router.example.net")).toEqual(['*.shop TXT "text"']);
});

it("does not repeat the names of a deployed route", () => {
  expect(proposed([any], ["shop.eu"], undefined, "same")).toEqual([]);
});
