import { z } from "zod";
import { cleanForm } from "../../../config/sections/values/cleanForm";
import { editorSchemas } from "../../../platform/stackFile/editorSchema";
import { settingsSchema } from "../../../platform/settings/schema";
import { schemaProblems } from "../../../config/checks/input/schemaProblems";
import { leafPaths } from "../../../config/file/configKeys";
import { platformWith, validate } from "../../../platform/settings/validate";
import { everything } from "../../support/programGraph";
import { merged, settingsInput } from "../../support/settings";
import { otherForms, withApp } from "../otherForms";

const inEditor = z.fromJSONSchema({ type: "object", properties: editorSchemas() } as never);

describe.each(otherForms)("%j", (written, clean) => {
  it("gives the settings of its clean form", () => {
    const { settings, problems } = validate(settingsInput(written));
    expect(problems).toEqual([]);
    expect(settings).toStrictEqual(settingsSchema.parse(settingsInput(clean)));
  });

  it("is valid in an editor", () => {
    expect(inEditor.safeParse(settingsInput(written)).error).toBeUndefined();
  });
});

it.each([
  { memoryMiB: "2G" },
  { memoryMiB: "5m" },
  { port: "08080" },
  { port: "8080Mi" },
  { user: "1000:100" },
  { env: ["A"] },
  { command: "serve --port 80" },
  { args: [1.1] },
  { egress: null },
  { ports: ["2222:22"] },
  { port: 80, hostname: "a.example.org/path" },
])("%j has more than one meaning or none, and is invalid also in an editor", (keys) => {
  const input = settingsInput(withApp(keys));
  expect(validate(input).problems).toHaveLength(1);
  expect(inEditor.safeParse(input).success).toBe(false);
});

it.each([
  { env: ["A=b", "A=c"] },
  { volumes: { "/a": 1, "/a/": 2 } },
  { volumes: { "/a": "1500Mi" } },
  { port: 80, hostname: "a\u200b.example.org" },
])("%j is rejected, because a part of it would be lost", (keys) => {
  expect(validate(settingsInput(withApp(keys))).problems).toHaveLength(1);
});

it("an address is no pod network", () => {
  const { problems } = validate(settingsInput({ network: { podCidr: "10.244.0.0" } }));
  expect(problems.map(({ path }) => path)).toEqual(["network.podCidr"]);
});

it("changes no text that is valid", () => {
  const free = { helmValues: { cilium: { a: "8080", b: null, memoryMiB: "2Gi" } } };
  const input = settingsInput({
    ...free,
    ...withApp({ env: { A: "yes" }, args: ["2Gi"], port: "80" }),
  });
  expect(cleanForm(settingsSchema, input)).toEqual(
    settingsInput({ ...free, ...withApp({ env: { A: "yes" }, args: ["2Gi"], port: 80 }) }),
  );
});

it("sorts a list of variables, as the engine sorts a map", () => {
  const { settings } = validate(settingsInput(withApp({ env: ["b=1", "B=2", "A=3"] })));
  expect(Object.keys(settings?.apps[0]?.env ?? {})).toEqual(["A", "B", "b"]);
});

it("every message names what is expected, for every key with a value of each wrong type", () => {
  const apps = otherForms.flatMap(([, clean]) => ("apps" in clean ? clean.apps : []));
  const input = settingsSchema.parse(settingsInput(merged(everything, { apps })));
  const paths = leafPaths(input).flatMap((path) => path.map((_, end) => path.slice(0, end + 1)));
  const kinds = new Map(
    paths.map((path) => [z.core.toDotPath(path).replaceAll(/\d+]/g, ""), path]),
  );
  const replaced = (
    parent: unknown,
    [key, ...below]: readonly PropertyKey[],
    value: unknown,
  ): unknown => {
    if (key === undefined) return value;
    const part = replaced((parent as Record<PropertyKey, unknown>)[key], below, value);
    return Array.isArray(parent) ? [part] : { ...(parent as object), [key]: part };
  };
  const texts = [...kinds.values()].flatMap((path) =>
    [null, [[]], "?"].flatMap((value) => {
      const section = { [path[0] ?? ""]: input[path[0] as keyof typeof input] };
      return schemaProblems(replaced(section, path, value), platformWith()).map(
        ({ message, fix }) => `${message}. ${fix}`,
      );
    }),
  );
  expect(kinds.size).toBeGreaterThan(150);
  expect(
    [...new Set(texts)].filter((text) =>
      /one of ,|expected ,|Invalid|undefined|\[object/.test(text),
    ),
  ).toEqual([]);
});

it("accepts a number and a boolean in a list of variables, also in an editor", () => {
  const env = [
    { name: "A", value: 1 },
    { name: "B", value: true },
  ];
  const input = settingsInput(withApp({ env }));
  expect(validate(input).settings?.apps[0]?.env).toEqual({ A: 1, B: true });
  expect(inEditor.safeParse(input).error).toBeUndefined();
});
