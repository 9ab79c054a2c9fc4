import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { type CustomContext, runCustom } from "../../../platform/stages/custom";

const context = { settings: { cluster: { name: "mine" } } } as CustomContext;

function run(source?: string): unknown {
  const directory = mkdtempSync(path.join(tmpdir(), "hybrid-custom-"));
  try {
    mkdirSync(path.join(directory, "custom"));
    if (source !== undefined) writeFileSync(path.join(directory, "custom", "index.ts"), source);
    return runCustom(directory, context);
  } finally {
    rmSync(directory, { recursive: true });
  }
}

it("does nothing without custom/index.ts", () => {
  expect(run()).toEqual({});
});

it("calls the default export with the context, and returns its result", () => {
  expect(run("export default (context: any) => context.settings.cluster.name;")).toBe("mine");
});

it("rejects a file without a default export", () => {
  expect(() => run("export const create = () => 1;")).toThrow(
    /^custom\/index.ts: the default export must be a function, got undefined. Fix:/,
  );
});
