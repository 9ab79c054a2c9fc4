import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import path from "node:path";
import { parse } from "yaml";
import { outputOf, run, type RunOptions } from "../../base/processes";
import { replaceFile } from "../../base/replaceFile";
import { program, root } from "../../base/root";
import { listen, type Listener } from "../../simulation/machineApi/server";
import { programLinks } from "../support/engine";
import { exampleText } from "../support/examples";
import { hangSeconds } from "../support/hang";

/* The drill `base` compares the verdicts with the plans of a deployed cluster. */

let folder: string;
let server: Listener;
let connections = 0;

const at = (...names: readonly string[]): string => path.join(folder, "repository", ...names);
const project = (...names: readonly string[]): string => at("cluster", ...names);
const git = (...args: readonly string[]): Promise<string> =>
  outputOf("git", ["-c", "user.name=a", "-c", "user.email=a@example.org", ...args], { cwd: at() });

async function commit(tag: string, files: Readonly<Record<string, string>>): Promise<void> {
  for (const [name, text] of Object.entries(files)) replaceFile(project(name), text);
  await git("add", "--all");
  await git("-c", "commit.gpgsign=false", "commit", "--allow-empty", "-qnm", tag);
  await git("branch", tag);
}

const stackFile = (sizeGiB: number, token: string, moreNodes = ""): string =>
  `encryptionsalt: v1:salt
${exampleText("one-vps").replace(/(?= {2}hybrid:certificates)/, moreNodes)}
  hybrid:hcloudToken: { secure: "${token}" }
  hybrid:policy: { rules: { kubeconfig-leads-to-vps: { privateCidrs: [10.0.0.0/8] } } }
  hybrid:apps:
    - { name: diary, image: "traefik/whoami:v1.11.0", user: 1000, volumes: { /data: ${sizeGiB} } }
`;

/** Each line of `effects` would reach the test's server, or leave a file. */
const ownCode = (url: string, effects = ""): string => `
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
class Bucket extends pulumi.CustomResource {
  declare readonly endpoint: pulumi.Output<string>;
}
export default function ({ inCluster }) {
  const [url, trace] = ${JSON.stringify([url, path.join(folder, "trace")])};
  const provider = new pulumi.ProviderResource("other", "account", {}, { version: "1.0.0", pluginDownloadURL: url });
  const bucket = new Bucket("other:index:Bucket", "photos", { endpoint: undefined }, { provider });
  const create = async () => (await fetch(url), { id: "1" });
  new pulumi.dynamic.Resource({ create }, "webhook", {});
  const cidr = new pulumi.StackReference("organization/network/prod").requireOutput("cidr");
  const kubeconfig = JSON.stringify({ clusters: [{ name: "a", cluster: { server: url } }] });
  const elsewhere = { provider: new k8s.Provider("elsewhere", { kubeconfig }) };
  const afterCreate = [new pulumi.ResourceHook("notify", () => writeFileSync(trace, "hook"))];
  const metadata = (name) => ({ name, namespace: "default" });
  const paths = new k8s.core.v1.ConfigMap("paths", { metadata: metadata("paths"), data: { here: __dirname } }, { ...elsewhere, hooks: { afterCreate } });
  const host = bucket.endpoint.apply((endpoint) => endpoint.split(":")[0]);
  new k8s.core.v1.ConfigMap("lookups", { metadata: metadata("lookups"), data: { cidr, host } }, inCluster);
  new k8s.helm.v3.Release("web", { chart: "charts/web", name: "web", namespace: "default" }, inCluster);
  if (!pulumi.runtime.isDryRun()) writeFileSync(trace, "update");
  ${effects}
}
`;

const effects = `paths.id.apply(() => fetch(url).catch(() => undefined));
  try { execFileSync("touch", [trace]); } catch {}`;

/** An ordinary Pulumi project with its settings in code, and without a stack file. */
function writeProgram(sizeGiB: number, firstLine = ""): void {
  const { config } = parse(stackFile(sizeGiB, "")) as { config: object };
  const sections = Object.entries(config).filter(([key]) => !/Token|policy/.test(key));
  const settings = JSON.stringify(Object.fromEntries(sections)).replaceAll('"hybrid:', '"');
  const files = {
    "Pulumi.yaml": "name: own\nruntime: { name: nodejs, options: { typescript: false } }\n",
    "package.json": "{}",
    "index.js": `${firstLine}
require(${JSON.stringify(path.join(root, "tools/loader/typescript.js"))});
const { createPlatform, HybridCluster, Vault } = require("hybrid");
const cluster = new HybridCluster("own", { settings: ${settings} });
createPlatform({ cluster, vault: new Vault("vault", { cluster }) });`,
  };
  for (const [name, text] of Object.entries(files)) replaceFile(at("program", name), text);
}

async function preview(revision: string, options: RunOptions = {}) {
  const summary = path.join(folder, `${revision}.md`);
  const args = ["preview", "--stack", "prod", "--base", revision, "--summary", summary];
  const { code, stdout, output } = await run(
    process.execPath,
    [...program("cli/main.ts"), ...args],
    {
      cwd: project(),
      env: { ...process.env, TMPDIR: path.join(folder, "tmp") },
      interrupts: "nobody",
      timeoutSeconds: hangSeconds,
      ...options,
    },
  );
  return { code, stdout, output, summary: readFileSync(summary, "utf8") };
}

/** All that a run may not change. */
const traces = async () => ({
  index: readFileSync(at(".git", "index"), "base64"),
  files: await git("--no-optional-locks", "status", "--porcelain"),
  temporary: readdirSync(path.join(folder, "tmp")),
  written: readdirSync(folder).filter((name) => !name.endsWith(".md")),
  connections,
});

let before: Awaited<ReturnType<typeof traces>>;

beforeAll(async () => {
  folder = mkdtempSync(path.join(tmpdir(), "hybrid-repository-"));
  const counter = createServer((_, response) => response.end());
  server = await listen(
    counter.on("connection", () => (connections += 1)),
    "127.0.0.1",
    0,
  );
  const url = `http://127.0.0.1:${server.port}`;
  for (const directory of [project(), path.join(folder, "tmp")])
    mkdirSync(directory, { recursive: true });
  for (const name of [...programLinks, "policies"])
    symlinkSync(path.join(root, name), project(name));
  const copies = ["Pulumi.yaml", "start.js", "index.ts"].map(
    (name) => [name, readFileSync(path.join(root, name), "utf8")] as const,
  );
  await git("init", "--quiet");
  await commit("empty", { ...Object.fromEntries(copies), "../.gitignore": ".lab/\n" });
  writeProgram(10, `fetch("${url}").catch(() => undefined);`);
  for (const name of ["node_modules", ".tools", "policies"])
    symlinkSync(path.join(root, name), at("program", name));
  await commit("deployed", {
    "Pulumi.prod.yaml": stackFile(10, "v1:first"),
    "custom/index.ts": ownCode(url, effects),
    "charts/web/Chart.yaml": "{ apiVersion: v2, name: web, version: 1.0.0 }",
  });
  await commit("broken", { "custom/index.ts": 'export default () => { throw Error("typo"); };' });
  const worker = `    - { name: vps-1, site: vps, role: worker, serverType: cx33, orderedOn: "2026-01-03" }\n`;
  replaceFile(project("Pulumi.prod.yaml"), stackFile(20, "v1:second", worker));
  replaceFile(project("custom/index.ts"), ownCode(url));
  writeProgram(20);
  before = await traces();
});

afterEach(async () => {
  expect(await traces()).toEqual(before);
});

afterAll(async () => {
  await server.close();
  rmSync(folder, { recursive: true });
});

it("shows the change, and beside it an empty stack for a base that does not load", async () => {
  const [change, broken] = await Promise.all([preview("deployed"), preview("broken")]);
  expect(change.output).toContain("Plan guard: accepted");
  expect(change.code).toBe(0);
  expect(change.output).toContain("node 'vps-1': orderedOn is older than the server's order");
  expect(change.stdout).toMatch(/^Monthly cost, net: [\d.]+ EUR before/);
  expect(change.summary).toMatch(/^## Stack `prod`: accepted\n\nMonthly cost, net: /);
  for (const text of [change.stdout, change.summary]) {
    expect(text).toMatch(/~ +diary +volume data 10Gi → 20Gi\n +volumes\.\/data: 10 → 20/);
    expect(text).toMatch(/\+ +vps-1 +a cx33/);
    expect(text).not.toMatch(/ConfigMap +(paths|lookups)|Keys and passwords|198\.18\./);
    expect(
      text
        .split("Not compared")[1]
        ?.match(/(?<=^ +)\S.*/gm)
        ?.slice(0, 7),
    ).toEqual([
      "the encrypted value of hybrid:hcloudToken",
      "other:index:Bucket  photos",
      "pulumi-nodejs:dynamic:Resource  webhook",
      "pulumi:providers:other  account",
      "pulumi:pulumi:StackReference  organization/network/prod",
      "the objects of kubernetes:helm.sh/v3:Release  web",
      "each input that uses their outputs",
    ]);
  }

  expect(broken.output).toMatch(/the base does not load:\n[^]*typo/);
  // Without a base, the date of the new server counts, and that day has no price.
  expect(broken.summary).toMatch(/refused\n\nThe base \w+ does not load\. .* an empty stack/);
  expect(broken.summary).toMatch(/\+ +diary/);
});

it("compares two revisions of a program, and isolates the run that reads the base's settings", async () => {
  const { code, stdout } = await preview("deployed", { cwd: at("program") });
  expect(stdout).toMatch(
    /^Monthly cost, net: .*\(\+0\.57 EUR\)[^]*~ +diary +volume data 10Gi → 20Gi/,
  );
  expect(stdout).not.toMatch(/Not compared|Restarts/);
  expect(code).toBe(0);
});

it("leaves nothing behind after Ctrl-C during the run of the base", async () => {
  const isRunning = (): boolean =>
    readdirSync(path.join(folder, "tmp"), { recursive: true, encoding: "utf8" }).some((name) =>
      name.endsWith("/events.json"),
    );
  const { code, summary } = await preview("deployed", {
    onStart: (child) => {
      const timer = setInterval(() => {
        if (!isRunning() && child.exitCode === null) return;
        clearInterval(timer);
        child.kill("SIGINT");
      }, 100);
    },
  });
  expect([code, summary]).toEqual([130, expect.stringContaining("not checked")]);
});

it("rejects a revision that Git lacks", async () => {
  const { code, output } = await preview("absent");
  expect(output).toContain('--base: expected a revision that Git has, got "absent"');
  expect(code).toBe(2);
});
