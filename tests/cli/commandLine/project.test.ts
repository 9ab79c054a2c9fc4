import { spawnSync, type SpawnSyncReturns } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync } from "node:fs";
import { symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { labFile } from "../../../cli/commands/lab/run";
import { selectStack } from "../../../cli/stack/selectStack";
import { program, root } from "../../../base/root";
import { offlineEnvironment } from "../../../simulation/engine/offlineEnvironment";

/* `hybrid` as a process, with the real Pulumi CLI, in a project with the stacks mine and lab. */

const project = realpathSync(mkdtempSync(path.join(tmpdir(), "hybrid-project-")));
const at = (name: string): string => path.join(project, name);
const stackFile = at("Pulumi.mine.yaml");
const withPassphrase: NodeJS.ProcessEnv = {
  ...offlineEnvironment(root, { home: at("home"), state: at("state") }, process.env),
  PULUMI_CONFIG_PASSPHRASE: "stored",
};
const env = { ...withPassphrase, PULUMI_CONFIG_PASSPHRASE: undefined };

const pulumi = (...args: readonly string[]): string =>
  spawnSync("pulumi", args, { cwd: project, env: withPassphrase, encoding: "utf8" }).stdout;

/** Runs in a folder below the project. */
const hybrid = (
  line: string,
  input = "",
  node: readonly string[] = [],
  variables: NodeJS.ProcessEnv = {},
): SpawnSyncReturns<string> =>
  spawnSync(process.execPath, [...node, ...program("cli/main.ts"), ...line.split(" ")], {
    cwd: at("keys"),
    env: { ...env, ...variables },
    input,
    encoding: "utf8",
  });

beforeAll(() => {
  for (const name of ["home", "state", "keys"]) mkdirSync(at(name));
  symlinkSync(path.join(root, ".tools"), at(".tools"));
  writeFileSync(at("package.json"), "{}");
  writeFileSync(at("Pulumi.yaml"), "name: hybrid\nruntime: nodejs\n");
  writeFileSync(at("keys/mine.passphrase"), "stored\n");
  cpSync(path.join(root, "Pulumi.lab.yaml"), at("Pulumi.lab.yaml"));
  cpSync(path.join(root, "Pulumi.prod.yaml"), stackFile);
});

afterAll(() => {
  rmSync(project, { recursive: true });
});

it("--help loads no package but commander, and nothing of the schema", () => {
  const spy = 'process.on("exit", () => console.error(Object.keys(require.cache).join("\\n")))';
  writeFileSync(at("spy.js"), spy);
  const { status, stderr } = hybrid("--help", "", ["--require", at("spy.js")]);
  const loaded = stderr.split("\n").map((file) => path.relative(root, file));
  expect([status, loaded.includes("cli/commands/secret/definition.ts")]).toEqual([0, true]);
  // The compiler loads for a source that has changed. The shortcuts read the version of the SDK.
  const heavy =
    /node_modules\/(?!commander|@swc|@pulumi\/pulumi\/package\.json)|^(components|platform)\/|schema/i;
  expect(loaded.filter((file) => heavy.test(file))).toEqual([]);
});

it("uses the stack of --stack, else the selected one, else the only one besides the lab's", () => {
  expect(selectStack(project, undefined, env)).toBe("mine");
  writeFileSync(at("Pulumi.other.yaml"), "");
  expect(() => selectStack(project, undefined, env)).toThrow("with one of mine, other");
  pulumi("stack", "init", "mine");
  expect(selectStack(project, undefined, env)).toBe("mine");
  expect(selectStack(project, undefined, { ...env, PULUMI_STACK: "a/b/other" })).toBe("other");
  expect(selectStack(project, "other", env)).toBe("other");
  const otherBackend = { ...env, PULUMI_BACKEND_URL: "s3://other" };
  expect(() => selectStack(project, undefined, otherBackend)).toThrow("no stack is selected");
});

it("gives the lab a copy of the stack, but its own stack as it is written", () => {
  expect(labFile(project, { stack: "mine", file: undefined })).toBe("Pulumi.mine.yaml");
  expect(labFile(project, { stack: "lab", file: undefined })).toBeUndefined();
  expect(() => labFile(project, { stack: "mine", file: "a.yaml" })).toThrow(
    "--file, --stack: exclude each other",
  );
});

it.each([
  ["doctor --jsno", "Did you mean --json?"],
  [
    "up --skip-check hosts --skip-check lock",
    "Fix: use one of hetzner, proxmox, hosts, machines, clock",
  ],
  ["secret list --stack mien", "Pulumi.mien.yaml does not exist"],
  ["plan-guard missing.json", "missing.json: cannot be read"],
  ["state backups", "backup.yaml: remote"],
  ["state backup --all --stack mine", "--all, --stack: exclude each other"],
])("exits with 2 and without a stack trace: hybrid %s", (line, message) => {
  const { status, stderr } = hybrid(line);
  expect([status, stderr]).toEqual([2, expect.stringContaining(message)]);
  expect(stderr).not.toMatch(/^ +at /m);
});

it("a command reads the passphrase in keys/", () => {
  pulumi("stack", "select", "--create", "mine");
  expect(hybrid("credentials --stack mine").stderr).toContain("Fix: hybrid up --stack mine");
});

describe("hybrid secret", () => {
  it.each([
    ["a misspelt key", "hcloudTokn=hunter2", "x", "Fix: hybrid secret set hcloudToken"],
    ["an empty value", "hcloudToken", " \n", "expected a value, got none"],
  ])("refuses %s", (_, key, input, message) => {
    const before = readFileSync(stackFile, "utf8");
    const { status, stderr } = hybrid(`secret set ${key}`, input);
    expect([status, stderr]).toEqual([2, expect.stringContaining(message)]);
    expect(stderr).not.toContain("hunter2");
    expect(readFileSync(stackFile, "utf8")).toBe(before);
  });

  it.each([
    ["mine", "not logged in to a state backend. Fix: log in to its backend"],
    ["other", "not logged in to a state backend. Fix: skip this step in a trial"],
  ])("names the fix for the stack %s without a login", (stack, fix) => {
    const variables = { PULUMI_BACKEND_URL: "https://127.0.0.1:1" };
    const { status, stderr } = hybrid(
      `secret set hcloudToken --stack ${stack}`,
      "x",
      [],
      variables,
    );
    expect([status, stderr]).toEqual([1, expect.stringContaining(fix)]);
  });

  it("refuses a stack file in which Pulumi would change a value", () => {
    const before = readFileSync(stackFile, "utf8");
    const misread = before.replace(
      "config:\n",
      "config:\n  hybrid:helmValues: {cilium: {tag: 1.10}}\n",
    );
    writeFileSync(stackFile, misread);
    const { status, stderr } = hybrid("secret set hcloudToken", "x");
    const after = readFileSync(stackFile, "utf8");
    writeFileSync(stackFile, before);
    expect([status, stderr, after]).toEqual([2, expect.stringContaining("1.10"), misread]);
  });

  it("sets values as people save them, generates the sealing keys once, and lists what is missing", () => {
    writeFileSync(at("keys/token.txt"), Buffer.from("\ufeff first-token \r\n", "utf16le"));
    expect(hybrid("secret set hybrid:hcloudToken --from-file token.txt").status).toBe(0);
    expect(hybrid("secret set apps:smtp", " pass word \n").status).toBe(0);
    expect(hybrid("secret generate").status).toBe(0);
    const generated = readFileSync(stackFile, "utf8");
    expect(generated).not.toMatch(/first-token|pass word|PRIVATE KEY/);
    expect(JSON.parse(pulumi("config", "--json", "--show-secrets"))).toMatchObject({
      "hybrid:hcloudToken": { value: "first-token", secret: true },
      "apps:smtp": { value: " pass word ", secret: true },
      "hybrid:sealingPrivateKey": { value: expect.stringMatching(/^-+BEGIN PRIVATE/) as string },
    });
    expect(hybrid("secret generate").stdout).toContain("nothing was changed");
    expect(readFileSync(stackFile, "utf8")).toBe(generated);

    const fix = "hybrid secret set hcloudCsiToken --stack mine";
    expect(JSON.parse(hybrid("secret list --json").stdout)).toEqual(
      expect.arrayContaining([
        { key: "hcloudToken", isNeeded: true, state: "set" },
        { key: "hcloudCsiToken", isNeeded: true, state: "missing", fix },
        { key: "apps:smtp", isNeeded: false, state: "set" },
      ]),
    );
  });

  it("does not generate a pair if one half is set", () => {
    pulumi("config", "rm", "sealingCertificate");
    const before = readFileSync(stackFile, "utf8");
    const { status, stderr } = hybrid("secret generate");
    expect([status, stderr]).toEqual([1, expect.stringContaining("but sealingPrivateKey is set")]);
    expect(readFileSync(stackFile, "utf8")).toBe(before);
  });
});
