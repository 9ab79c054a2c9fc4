import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { root } from "../../base/root";
import { programFiles, projectContent } from "../../cli/backups/state/projectContent";
import { labFile } from "../../cli/commands/lab/run";
import { checksFor } from "../../cli/health/doctor";
import { platformParts } from "../../cli/health/status/platformParts";
import { ignoreOwnFiles } from "../../cli/stack/project/ignoredFiles";
import { programOf, readStack, refuseOtherStacks } from "../../cli/stack/readStack";
import { wordCommandForCode } from "../../config/problems/wording";
import { inventoryOf } from "../../platform/backups/model/inventory";
import { features } from "../../platform/features";
import { parseSettings } from "../../platform/stackFile/stackSettings";
import { exampleInput } from "../support/examples";
import { linkPackages } from "../support/ownProject";
import { runHybrid, fakeContext } from "../support/runHybrid";

const written = exampleInput("one-vps");
const worker = { name: "build-0", site: "vps", role: "worker", serverType: "cx33" };
const bucket = { bucket: "backups", endpoint: "https://s3.example.net" };
const imports = `import * as pulumi from "@pulumi/pulumi";
import { HybridCluster, loadConfig, TalosNode, Vault } from "hybrid";
const settings = ${JSON.stringify(written)};`;

let directory: string;

beforeEach(() => {
  directory = realpathSync(mkdtempSync(path.join(tmpdir(), "program-")));
  linkPackages(directory);
  write({ "Pulumi.yaml": "name: infra\nruntime: nodejs\n", "package.json": "{}" });
});

afterEach(() => {
  wordCommandForCode(false);
  rmSync(directory, { recursive: true });
});

function write(files: Readonly<Record<string, string>>): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(directory, name)), { recursive: true });
    writeFileSync(path.join(directory, name), text);
  }
}

function read(program: string): ReturnType<typeof readStack> {
  write({ "index.ts": `${imports}\n${program}` });
  return readStack(directory, "dev");
}

it("reads the settings, the workers and the files of a program, and runs no apply", () => {
  write({
    "Pulumi.yaml": "name: infra\nruntime: nodejs\nconfig:\n  site: { default: fsn1 }\n",
    "Pulumi.dev.yaml": "config:\n  infra:name: configured\n  infra:token: { secure: x }\n",
    "nodes/worker.ts": `export const node = ${JSON.stringify(worker)};`,
    "email.txt": "me@example.org",
  });
  const { sections, program } = read(`
    import { readFileSync, writeFileSync } from "node:fs";
    import { node } from "./nodes/worker";
    const config = new pulumi.Config();
    const cluster = new HybridCluster("demo", { settings: {
      ...settings,
      cluster: { name: config.require("name") },
      sites: { vps: { location: config.require("site") } },
      certificates: { email: readFileSync("email.txt", "utf8") },
      helmValues: { cilium: { token: config.require("token") } },
    } });
    console.log("a line of the owner");
    config.requireSecret("token").apply(() => writeFileSync("applied", ""));
    config.requireSecretObject("token");
    new TalosNode("build-0", { cluster, node }).address.apply(() => writeFileSync("applied", ""));
    new Vault("demo-vault", { cluster });
    new pulumi.StackReference("me/other/prod").getOutput("unused");
  `);
  expect(sections).toMatchObject({
    cluster: { name: "configured" },
    sites: { vps: { location: "fsn1" } },
    certificates: { email: "me@example.org" },
    helmValues: { cilium: { token: "dummy" } },
  });
  expect(program).toEqual({
    sections: expect.any(Array) as unknown,
    workers: [worker],
    components: ["Vault"],
  });
  expect(programOf(directory, "dev")?.files).toEqual(
    ["email.txt", "index.ts", "nodes/worker.ts"].map((name) => path.join(directory, name)),
  );
  expect(readdirSync(directory)).not.toContain("applied");
  expect(() => {
    refuseOtherStacks(directory, "dev");
  }).toThrow(/reads the stack me\/other\/prod, and this command runs offline/);

  write({ "email.txt": "you@example.org" });
  expect(readStack(directory, "dev").sections["certificates"]).toEqual({
    email: "you@example.org",
  });
});

it("does not count a module of NODE_OPTIONS among the files of a program", () => {
  write({ "tracing.js": "" });
  const NODE_OPTIONS = `--require ${path.join(directory, "tracing.js")}`;
  const replaced = jest.replaceProperty(process, "env", { ...process.env, NODE_OPTIONS });
  try {
    read('new HybridCluster("demo", { settings });');
  } finally {
    replaced.restore();
  }
  expect(programOf(directory, "dev")?.files).toEqual([path.join(directory, "index.ts")]);
});

it("reads an ES module in another folder that awaits its settings", () => {
  write({
    "Pulumi.yaml": "name: infra\nruntime: nodejs\nmain: src/main.ts\n",
    "package.json": '{ "type": "module" }',
    "src/settings.ts": `export interface Name { name: string }
      export const settings = await Promise.resolve(${JSON.stringify(written)});`,
    "src/main.ts": `import { createRequire } from "node:module";
      import { Name, settings } from "./settings.js";
      const { HybridCluster } = createRequire(import.meta.url)("hybrid");
      const cluster: Name = { name: "esm" };
      new HybridCluster("demo", { settings: { ...settings, cluster } });`,
  });
  expect(readStack(directory, "dev").sections["cluster"]).toEqual({ name: "esm" });
});

it.each([
  [
    "several clusters",
    `new HybridCluster("a", { settings }); new HybridCluster("b", { settings });`,
    /creates 2 clusters \(a, b\), and a command works on one/,
  ],
  [
    "settings that wait for another stack",
    `export = async () => {
      await new pulumi.StackReference("me/network/prod").getOutputValue("cidr");
      new HybridCluster("a", { settings });
    };`,
    /needs the stack me\/network\/prod before it creates its HybridCluster/,
  ],
  [
    "an error before its cluster",
    `JSON.parse("{"); new HybridCluster("a", { settings });`,
    /fails before it creates its HybridCluster: index\.ts: .*JSON/,
  ],
  [
    "a missing import",
    `require("./nodes");`,
    /: index\.ts: Cannot find module '\.\/nodes'\. Fix: correct the import, or install its package$/,
  ],
  [
    "a setting that is encrypted",
    `new HybridCluster("a", { settings: { ...settings, certificates: { email: new pulumi.Config().require("email") } } });`,
    /settings\.certificates\.email: expected a value in clear, got the secret infra:email/,
  ],
])("refuses a program with %s", (_what, program, reason) => {
  write({ "Pulumi.dev.yaml": "config:\n  infra:email: { secure: x }\n" });
  expect(() => read(program)).toThrow(reason);
});

it.each([
  [
    "awaits another stack before its last component",
    `export = async () => {
      const cluster = new HybridCluster("a", { settings });
      await new pulumi.StackReference("me/network/prod").getOutputValue("cidr");
      new Vault("a-vault", { cluster });
    };`,
    /^the program awaits another stack.* after its HybridCluster/,
  ],
  [
    "a guard refuses",
    `new HybridCluster("a", { settings: { ...settings, postgres: {} } });`,
    /^The settings have 1 problem:\n {2}settings\.postgres: needs the feature/,
  ],
])("gives no settings for a program that %s", (_what, program, reason) => {
  const { text } = read(program);
  expect(() => parseSettings(text, "dev", undefined, directory, features)).toThrow(reason);
});

it("refuses a lab whose settings Pulumi cannot pass to the program", () => {
  read(`const helmValues = { cilium: { text: "x".repeat(140_000) } };
    new HybridCluster("a", { settings: { ...settings, helmValues } });`);
  expect(() => labFile(directory, { stack: "dev", file: undefined })).toThrow(
    /^settings: expected at most 131,057 bytes in the lab, got 140,/,
  );
});

it("leaves the settings to the stack file if the program loads that, also through start.js", () => {
  write({
    "index.js": `module.exports = require(${JSON.stringify(path.join(root, "start.js"))});`,
  });
  write({ "Pulumi.dev.yaml": "config:\n  hybrid:certificates: { email: me@example.org }\n" });
  expect(read("loadConfig();")).toMatchObject({
    text: expect.stringMatching(/^config:/) as unknown,
  });
  expect(programOf(directory, "dev")).toBeUndefined();
});

it("renders a program without a stack, and reports its problems in the words of its code", async () => {
  const cluster = `new HybridCluster("demo", { settings })`;
  write({
    "index.ts": `${imports}\nnew TalosNode("build-0", { cluster: ${cluster}, node: ${JSON.stringify(worker)} });`,
  });
  const rendered = await runHybrid("render", { directory });
  expect(rendered).toMatchObject({
    code: 0,
    stdout: expect.stringContaining("dist/render/dev/") as unknown,
  });

  write({ "index.ts": `${imports}\nsettings.nodes[0].serverType = "cx3"; ${cluster};` });
  const refused = await runHybrid("render", { directory });
  expect(refused.code).toBe(2);
  expect(refused.stderr).toMatch(
    /^The settings have 1 problem:\n {2}settings\.nodes\[0\]\.serverType: /,
  );
});

it("backs up what the program needs, and names what a backup would lack", async () => {
  write({
    "project/Pulumi.yaml": "name: infra\nruntime: nodejs\n",
    "project/package.json": "{}",
    "project/src/types.ts": "export type Email = string;",
    "project/data/email.txt": "me@example.org",
    "project/data/unused.txt": "",
    "project/charts/own/Chart.yaml": "name: own",
    "project/keys/token.txt": "",
    "project/.env": "",
    "project/node_modules/dotenv/index.js": 'require("node:fs").readFileSync(".env");',
    "project/data/values.yaml": "a: 1",
    "project/manifests/own.yaml": "",
    "project/sdks/own/package.json": "{}",
    "shared.ts": 'export const name = "demo";',
    "project/index.ts": `${imports}
      import { readFileSync } from "node:fs";
      import * as k8s from "@pulumi/kubernetes";
      import { name } from "../shared";
      readFileSync("keys/token.txt");
      const certificates = { email: readFileSync("data/email.txt", "utf8") };
      new HybridCluster(name, { settings: { ...settings, certificates, backup: ${JSON.stringify(bucket)} } });
      require("dotenv");
      const valueYamlFiles = [new pulumi.asset.FileAsset("data/values.yaml")];
      new k8s.helm.v4.Chart("own", { chart: "./charts/own", valueYamlFiles });
      new k8s.yaml.v2.ConfigGroup("own", { files: ["manifests/*.yaml"] });`,
  });
  const context = fakeContext({ directory: path.join(directory, "project"), stack: "dev" });
  const { files } = projectContent(context.directory, programFiles(context.directory, "dev"));
  expect(Object.keys(files).toSorted()).toEqual([
    ".env",
    "charts/own/Chart.yaml",
    "data/email.txt",
    "data/values.yaml",
    "index.ts",
    "manifests/own.yaml",
    "package.json",
    "sdks/own/package.json",
    "src/types.ts",
  ]);
  const check = checksFor(context.settings).find(({ name }) => name === "program-files");
  expect(await check?.run(context)).toMatchObject([
    {
      outcome: "problem",
      seen: expect.stringMatching(/needs keys\/token\.txt.*\.\.\/shared\.ts/) as unknown,
    },
  ]);

  // This program creates only the cluster, so no command may count on Vault or on a backup job.
  const { settings } = context;
  expect(
    platformParts(settings)
      .map(({ name }) => name)
      .join(),
  ).not.toMatch(/vault|secrets|backup/);
  expect(inventoryOf(settings).map(({ name, backup }) => [name, backup.by === "nothing"])).toEqual([
    ["state and project", false],
    ["etcd", true],
  ]);
});

it("omits unused sources from a full backup before a file of the program", () => {
  write({ "web/a.js": "1234", "web/b.js": "1234", "charts/own/values.yaml": "12345678" });
  expect(projectContent(directory, ["charts/own"], 12).omitted).toEqual(["web/a.js", "web/b.js"]);
});

it("keeps the credentials of an ordinary project out of Git, once", () => {
  write({ ".gitignore": "/bin/\r\n/keys/" });
  expect([ignoreOwnFiles(directory), ignoreOwnFiles(directory)]).toEqual([true, false]);
  const lines = readFileSync(path.join(directory, ".gitignore"), "utf8").split(/\r?\n/);
  expect(lines).toEqual(expect.arrayContaining(["/bin/", "kubeconfig", "talosconfig"]));
  expect(lines.filter((line) => line === "/keys/")).toHaveLength(1);
});
