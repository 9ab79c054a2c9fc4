import {
  mkdirSync,
  mkdtempSync,
  cpSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { offlineEnvironment } from "../../simulation/engine/offlineEnvironment";
import { installPlugins } from "../../simulation/plugins/install";
import { type Finished, finished, root } from "../support/engine";

/*
 * A checkout with a minimal program and policy pack, which use the real start scripts.
 */

const directory = mkdtempSync(path.join(tmpdir(), "hybrid söurces "));
const checkout = path.join(directory, "check out");
const at = (...names: readonly string[]): string => path.join(checkout, ...names);
const directories = { home: path.join(directory, "home"), state: path.join(directory, "state") };

const rule = (message: string): string => `
  import { PolicyPack } from "@pulumi/policy";
  new PolicyPack("edited", { policies: [{
    name: "rule", description: "A rule.", enforcementLevel: "advisory",
    validateStack: (_stack: unknown, report: (text: string) => void) => { report("${message}"); },
  }] });`;

const pulumi = (...args: readonly string[]): Promise<Finished> =>
  finished("pulumi", ["--non-interactive", ...args], {
    cwd: checkout,
    env: { ...offlineEnvironment(root, directories, process.env), NO_COLOR: "1" },
  });
const preview = (): Promise<Finished> =>
  pulumi("preview", "--stack", "test", "--policy-pack", at("policies"));

beforeAll(async () => {
  for (const name of ["tools", "policies"]) mkdirSync(at(name), { recursive: true });
  mkdirSync(directories.state);
  installPlugins(directories);
  const copied = [
    "start.js",
    "tools/loader/typescript.js",
    "tools/loader/compileCache.js",
    "tools/loader/entries.js",
    "tools/loader/quickStart.js",
    "tools/loader/testedSdk.js",
    "package.json",
    "package-lock.json",
    "Pulumi.yaml",
  ];
  const ofPack = ["start.js", "package.json", "PulumiPolicy.yaml"].map(
    (name) => `policies/${name}`,
  );
  for (const name of [...copied, ...ofPack]) cpSync(path.join(root, name), at(name));
  symlinkSync(path.join(root, "node_modules"), at("node_modules"));
  writeFileSync(at("index.ts"), 'export { text } from "./own";\n');
  writeFileSync(at("own.ts"), 'export const text: string = "before";\n');
  writeFileSync(at("policies/index.ts"), rule("found before"));
  expect(await pulumi("stack", "init", "test")).toMatchObject({ code: 0 });
});

afterAll(() => {
  rmSync(directory, { recursive: true, force: true });
});

it("runs the current sources of program and policy pack without a build", async () => {
  const before = await preview();
  expect(before.stdout).toContain('"before"');
  expect(before.stdout).toContain("found before");
  // This needs the debugger, which an offline engine attaches late.
  const serialized = 'require("@pulumi/pulumi").runtime.serializeFunction(() => "after")';
  writeFileSync(
    at("own.ts"),
    `export const text = ${serialized}.then(({ text }) => /"(after)"/.exec(text)[1]);`,
  );
  writeFileSync(at("policies/index.ts"), rule("found after"));
  const after = await preview();
  expect(after.stdout).toContain('text: "after"');
  expect(after.stdout).toContain("found after");
});

it("reports the file and position of a syntax error", async () => {
  writeFileSync(at("own.ts"), "export const text: string = ;\n");
  const { code, stdout } = await preview();
  expect(code).not.toBe(0);
  expect(stdout).toContain("own.ts: not valid TypeScript");
  expect(stdout).not.toMatch(/^\s+at /m);
});

it("stops with the command that installs a missing or old package", async () => {
  const lock = JSON.parse(readFileSync(at("package-lock.json"), "utf8")) as {
    readonly packages: Record<string, { version: string }>;
  };
  const zod = lock.packages["node_modules/zod"];
  if (zod === undefined) throw new Error("the lock file has no zod");
  const found = zod.version;
  zod.version = "99.0.0";
  writeFileSync(at("package-lock.json"), JSON.stringify(lock));
  const { code, stdout } = await preview();
  expect(code).not.toBe(0);
  expect(stdout).toContain(
    `node_modules/zod: expected version 99.0.0, got ${found}. Fix: npm install`,
  );
});
