import { readFileSync } from "node:fs";
import path from "node:path";
import { parse } from "yaml";
import { generatedFiles } from "../../cli/schema/schemaFiles";
import { type Json, objectAt, valueAt } from "../../config/json";
import { root } from "../../config/root";
import { settingsSchema } from "../../config/schema";

const files = generatedFiles();

it.each(Object.entries(files))("%s equals the output of 'make schema'", (name, text) => {
  expect(readFileSync(path.join(root, name), "utf8")).toBe(text);
});

it("the reference describes every key of the stack file", () => {
  const reference = files["docs/configuration.md"] ?? "";
  const undescribed = [...reference.matchAll(/^\| `(.*?)` \|.*\|\s*\|$/gm)];
  expect(undescribed.map(([, key]) => key)).toEqual([]);
});

it.each(Object.entries(settingsSchema.shape))(
  "the example of %s matches the schema",
  (key, schema) => {
    const blocks = (files["docs/configuration.md"] ?? "").split(/```(?:yaml)?\n/);
    const example = blocks.find((block) => block.startsWith(`hybrid:${key}:`)) ?? "";
    const value = valueAt(parse(example) as Json, `hybrid:${key}`);
    expect(value).toBeDefined();
    expect(schema.safeParse(value).error).toBeUndefined();
  },
);

it("the reference has a row for each meaning of a key", () => {
  for (const key of ["unseal.region (by: gcpckms)", "proxy.limits (kind: caddy)"]) {
    expect(files["docs/configuration.md"]).toContain(key);
  }
});

it("the editor schema contains defaults and encrypted keys", () => {
  const schema = JSON.parse(files["config/stack.schema.json"] ?? "") as Json;
  const config = objectAt(schema, "properties", "config", "properties");
  const version = valueAt(config, "hybrid:cluster", "properties", "talosVersion", "default");
  expect(version).toMatch(/^v1\./);
  expect(valueAt(config, "hybrid:hcloudToken", "properties", "secure", "type")).toBe("string");
});
