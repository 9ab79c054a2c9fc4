import { readFileSync } from "node:fs";
import path from "node:path";
import { parse } from "yaml";
import { generatedFiles } from "../../cli/schema/schemaFiles";
import { stackSchemaOf } from "../../platform/settings/schema";
import { type Json, objectAt, valueAt } from "../../base/json";
import { root } from "../../base/root";
import { features } from "../../platform/features";
import { ledger, madeUpFeatures } from "../support/madeUpFeatures";

const files = generatedFiles();

it.each(Object.entries(files))("%s equals the output of 'make schema'", (name, text) => {
  expect(readFileSync(path.join(root, name), "utf8")).toBe(text);
});

it("the reference describes every key of the stack file", () => {
  const reference = files["docs/reference/configuration.md"] ?? "";
  const undescribed = [...reference.matchAll(/^\| `([^|]*)` \|\s*\|/gm)];
  expect(undescribed.map(([, key]) => key)).toEqual([]);
});

it("the reference describes every section", () => {
  expect(
    files["docs/reference/configuration.md"]?.match(/^## hybrid:\w+(?=\n\n(\n|```))/gm),
  ).toBeNull();
});

it.each(Object.entries(stackSchemaOf(features).sections.shape))(
  "the example of %s matches the schema",
  (key, schema) => {
    const blocks = (files["docs/reference/configuration.md"] ?? "").split(/```(?:yaml)?\n/);
    const example = blocks.find((block) => block.startsWith(`hybrid:${key}:`)) ?? "";
    const value = valueAt(parse(example) as Json, `hybrid:${key}`);
    expect(value).toBeDefined();
    expect(schema.safeParse(value).error).toBeUndefined();
  },
);

it("the reference has a row for each meaning of a key", () => {
  for (const key of ["unseal.region (by: gcpckms)", "proxy.limits (kind: caddy)"]) {
    expect(files["docs/reference/configuration.md"]).toContain(key);
  }
});

it("the reference marks a map of some variants, and not its keys", () => {
  for (const key of ["proxy.limits (kind: nginx or oauth2-proxy)", "proxy.limits.burst"]) {
    expect(files["docs/reference/configuration.md"]).toContain(`| \`${key}\` |`);
  }
});

it("the reference marks no key of a map that has no selector", () => {
  expect(files["docs/reference/configuration.md"]).toContain(
    "| `[].metrics.port` | Port that serves them. | 1 to 65535 | required |",
  );
  expect(files["docs/reference/configuration.md"]).toContain(
    "| `[].subscribe[].type` | The attribute `type` of the events. | string |  |",
  );
});

it("the reference moves a default from the description to its column", () => {
  expect(files["docs/reference/configuration.md"]).toContain(
    "| `[].cpuCores` | CPU request. | 0.001 to 64 | 0.05 |",
  );
});

it("the reference states a meaning once, and keeps the defaults that differ", () => {
  const reference = files["docs/reference/configuration.md"] ?? "";
  const meanings = [...reference.matchAll(/^\| `[^|]+ \| (?!As in )(.+?) \|/gm)].map(
    ([, text]) => text,
  );
  expect(meanings.length).toBeGreaterThan(200);
  expect(meanings.filter((text, index) => meanings.indexOf(text) !== index)).toEqual([]);
  expect(reference).toMatch(
    /^\| `snapshots.bucket`, `snapshots.endpoint`, .* \| As in `hybrid:backup`. \|/m,
  );
  expect(reference).toMatch(/^\| `snapshots.prefix` \| As in .* \| `"vault"` \|$/m);
});

it("the editor schema contains defaults and encrypted keys", () => {
  const schema = JSON.parse(files["config/stack.schema.json"] ?? "") as Json;
  const config = objectAt(schema, "properties", "config", "properties");
  const version = valueAt(config, "hybrid:cluster", "properties", "talosVersion", "default");
  expect(version).toMatch(/^v1\./);
  expect(valueAt(config, "hybrid:hcloudToken", "properties", "secure", "type")).toBe("string");
});

describe("with features", () => {
  const generated = generatedFiles(madeUpFeatures);

  it.each([
    "## hybrid:wiki\n\nA wiki.\n\nOptional. It needs [`hybrid:ledger`](#hybridledger).",
    "also on if an application sets `ledger`. Charts: `ledger`.",
    "```yaml\nhybrid:ledger:\n  sizeGiB: 20\n```",
    "| `sizeGiB` | Size of the volume. | at least 1 | `10` |",
    "- `sizeGiB`: A volume can only grow.",
    "| `[].ledger` |",
    "| `wikiToken` | For `wiki`. Token of the administrator. |",
  ])("the reference contains %j", (text) => {
    expect(generated["docs/reference/configuration.md"]).toContain(text);
  });

  it("an example with a margin of its own gets the same indentation", () => {
    const example = "\n    sizeGiB: 20\n    release: |\n      a\n\n      b\n  ";
    expect(
      generatedFiles({ ledger: { ...ledger, example } })["docs/reference/configuration.md"],
    ).toContain("hybrid:ledger:\n  sizeGiB: 20\n  release: |\n    a\n\n    b\n```");
  });

  it("the editor schema has their sections, charts and secrets", () => {
    const schema = JSON.parse(generated["config/stack.schema.json"] ?? "") as Json;
    const config = objectAt(schema, "properties", "config", "properties");
    expect(valueAt(config, "hybrid:ledger", "properties", "sizeGiB", "default")).toBe(10);
    expect(JSON.stringify(config["hybrid:helmValues"])).toContain('"ledger"');
    expect(valueAt(config, "hybrid:wikiToken", "description")).toContain("administrator");
  });
});
