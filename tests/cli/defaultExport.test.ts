import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { runFeatureCommand } from "../../cli/commands/feature/defaultExport";
import type { Settings } from "../../config/sections/settings";

const directory = mkdtempSync(path.join(tmpdir(), "hybrid-command-"));
const features = ["ping", "quiet"].map((key) => ({ key, own: { count: 10 } }));

const run = (key: string): Promise<number> =>
  runFeatureCommand(
    key,
    {
      directory,
      stack: "main",
      settings: { features } as unknown as Settings,
      args: ["a", "b"],
      interruption: new AbortController().signal,
    },
    directory,
  );

afterAll(() => {
  rmSync(directory, { recursive: true });
});

it("the default export of command.ts gets the feature's section and the arguments", async () => {
  mkdirSync(path.join(directory, "features", "ping"), { recursive: true });
  writeFileSync(
    path.join(directory, "features", "ping", "command.ts"),
    "exports.default = async ({ own, args }) => own.count + args.length;",
  );
  expect(await run("ping")).toBe(12);
});

it("a feature without command.ts has no command", () => {
  expect(() => run("quiet")).toThrow("feature: quiet has no command");
});
