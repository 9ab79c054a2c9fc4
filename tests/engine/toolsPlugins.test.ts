import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import path from "node:path";
import { plugins } from "../../catalog/plugins";
import { root } from "../../config/root";
import { simulatedVariable } from "../../config/simulatedRun";
import { listen, type Listener } from "../../simulation/machineApi/server";
import { runHybrid } from "../support/runHybrid";

/* `hybrid tools` with the real Pulumi CLI, and a local server in place of GitHub. */

let directory: string;
let asked: string[];
/** By plugin: a status, or a body that is no archive. */
let faults: Record<string, number | string>;
let mirror: Listener;

beforeEach(async () => {
  [directory, asked, faults] = [mkdtempSync(path.join(tmpdir(), "hybrid-test-")), [], {}];
  writeFileSync(path.join(directory, "Pulumi.yaml"), "{ name: hybrid, runtime: nodejs }");
  writeFileSync(path.join(directory, "package.json"), "{}");
  const server = createServer(({ url = "" }, response) => {
    asked.push(url);
    const [program = "", name = ""] = /pulumi-resource-(\w+)/.exec(url) ?? [];
    writeFileSync(path.join(directory, program), "#!/bin/sh\n", { mode: 0o755 });
    const body = faults[name] ?? execFileSync("tar", ["-cz", "-C", directory, program]);
    if (typeof body === "number") response.writeHead(body).end();
    else response.end(body);
  });
  mirror = await listen(server, "127.0.0.1", 0);
});
afterEach(async () => {
  await mirror.close();
  rmSync(directory, { recursive: true });
});

const hybridTools = (env: NodeJS.ProcessEnv = {}) =>
  runHybrid("tools", {
    directory,
    programs: { pulumi: "real" },
    env: {
      PATH: [path.join(root, ".tools", "bin"), process.env["PATH"]].join(path.delimiter),
      PULUMI_HOME: directory,
      RELEASE_MIRROR: `http://127.0.0.1:${mirror.port}`,
      RELEASES: "",
      no_proxy: "127.0.0.1",
      ...env,
    },
  });

it("installs each pinned plugin from its release, and downloads it once", async () => {
  expect(await hybridTools()).toMatchObject({ code: 0, stderr: "" });
  for (const [name, { version }] of Object.entries(plugins)) {
    const folder = path.join(directory, "plugins", `resource-${name}-v${version}`);
    expect(readdirSync(folder)).toEqual([`pulumi-resource-${name}`]);
  }
  expect((await hybridTools()).stdout).toMatch(/^The tools are installed/);
  const owners: Readonly<Record<string, string>> = { proxmoxve: "muhlba91", talos: "pulumiverse" };
  const arch = process.arch === "arm64" ? "arm64" : "amd64";
  expect(asked).toEqual(
    Object.entries(plugins).map(
      ([name, { version }]) =>
        `/github.com/${owners[name] ?? "pulumi"}/pulumi-${name}/releases/download/v${version}/pulumi-resource-${name}-v${version}-linux-${arch}.tar.gz`,
    ),
  );
});

it("warns of a missing and of a corrupted release, and installs those two at the next run", async () => {
  faults = { hcloud: 404, random: "<html>Log in</html>" };
  const { code, stdout, stderr } = await hybridTools();
  expect([code, stdout]).toEqual([
    0,
    expect.stringContaining("Not installed: plugin hcloud, plugin random."),
  ]);
  expect(stderr).toMatch(
    /^warning: plugin hcloud .*404\. Fix: .*\nwarning: plugin random .*Fix: .*\n$/,
  );
  [faults, asked] = [{}, []];
  expect([(await hybridTools()).stderr, asked.length]).toEqual(["", 2]);
});

it("asks a failing host once, and warns once", async () => {
  faults = { hcloud: 503 };
  const { code, stderr } = await hybridTools();
  expect([code, asked.length]).toEqual([0, 1]);
  expect(stderr).toMatch(/^warning: plugins: .*503\. Fix: check the network.*\n$/);
});

it.each([{ [simulatedVariable]: "true" }, { RELEASES: "off" }])(
  "downloads nothing with %j",
  async (env) => {
    const { code, calls } = await hybridTools(env);
    expect([code, calls, asked]).toEqual([0, [], []]);
  },
);
