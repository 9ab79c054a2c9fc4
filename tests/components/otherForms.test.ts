import { App } from "../../platform/apps/components/app";
import type { WrittenApp } from "../../platform/apps/section";
import { appForms } from "../config/otherForms";
import { record } from "../support/record";
import { settings } from "../support/settings";

const base = { name: "a", image: "ghcr.io/me/a:1.0.0", site: "home", user: 1_000 } as const;

async function resourcesOf(app: WrittenApp): Promise<readonly object[]> {
  const recorded = await record((opts) => new App("a", { app, settings: settings() }, opts), {
    outputs: ({ type }) => (type.startsWith("random:") ? { result: "random" } : {}),
  });
  return recorded.map(({ type, name, inputs }) => ({ type, name, inputs }));
}

it.each(appForms)("App with %j has the resources of its clean form", async (written, clean) => {
  expect(await resourcesOf({ ...base, ...written })).toEqual(
    await resourcesOf({ ...base, ...clean }),
  );
});

it("the type of an application has the other forms, and a list of variables keeps its order", async () => {
  const written = { port: "8080", volumes: { "/a": "2Gi" }, env: ["B=1", "A=2"], ports: [22] };
  const clean = { port: 8080, volumes: { "/a": 2 }, env: { B: 1, A: 2 }, ports: [{ port: 22 }] };
  expect(await resourcesOf({ ...base, ...written })).toEqual(
    await resourcesOf({ ...base, ...clean }),
  );
});

it("App rejects {file: …}, which only the stack file resolves", async () => {
  const files: object = { "/a.conf": { file: "a.conf" } };
  await expect(resourcesOf({ ...base, files: { ...files } })).rejects.toThrow(
    /files\["\/a\.conf"\]: expected a text.*readFileSync/,
  );
});
