import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { rootCertificates } from "node:tls";
import { nodeConfiguration } from "../../../../cli/deploy/render/nodeConfiguration";
import { type Json, objectAt, valueAt } from "../../../../base/json";
import { outputOf } from "../../../../base/processes";
import { packageDirectory } from "../../../../base/root";
import type { NodeSettings, Settings } from "../../../../config/sections/settings";
import { loadSettings } from "../../../support/loadSettings";
import {
  generatorContract,
  pluginKinds,
  pluginLibrary,
} from "../../../../config/model/nodes/talosLibrary";
import { features } from "../../../../platform/features";
import { prodNodes, settings } from "../../../support/settings";

/* Builds `tools/go/talos-config` with the Talos library of the provider plugin. */

const library = "github.com/siderolabs/talos/pkg/machinery";
const cwd = mkdtempSync(path.join(tmpdir(), "hybrid-talos-library-"));
const tools = path.join(packageDirectory, "tools");

const shell = (script: string): Promise<string> =>
  outputOf("bash", ["-ec", `. "$0"; ${script}`, path.join(tools, "scripts/goFlags.sh")], { cwd });

const generate = (role: string, contract: string): string =>
  `bin/talos-config gen config a https://localhost:6443 --with-secrets secrets --output-types ${role} --talos-version ${contract}`;

/** Writes the file `config`, and validates it. */
function configure(stack: Settings, node: NodeSettings): Promise<string> {
  const patches = nodeConfiguration(stack, node)
    .split(/^---\n/m)
    .map((text, index) => {
      writeFileSync(path.join(cwd, `patch${index}`), text);
      return `--config-patch @patch${index}`;
    });
  return shell(
    `${generate(node.role, generatorContract)} ${patches.join(" ")} >config; bin/talos-config validate --config config`,
  );
}

/** Each key of the machine config, as `<kind or type> <key>`. */
async function keysOf(version: string): Promise<readonly string[]> {
  const { Dir } = JSON.parse(await shell(`go mod download -json ${library}@${version}`)) as {
    Dir: string;
  };
  const schema = JSON.parse(
    readFileSync(`${Dir}/config/schemas/config.schema.json`, "utf8"),
  ) as Json;
  return Object.entries(objectAt(schema, "$defs")).flatMap(([name, type]) => {
    const [kind] = (valueAt(type, "properties", "kind", "enum") ?? [name]) as [string];
    return Object.keys(objectAt(type, "properties")).map((key) => `${kind} ${key}`);
  });
}

beforeAll(async () => {
  cpSync(path.join(tools, "go/talos-config"), cwd, { recursive: true });
  cpSync(path.join(__dirname, "oomscore"), path.join(cwd, "oomscore"), { recursive: true });
  await shell(`go mod edit -require ${library}@${pluginLibrary.talos}`);
  await shell('go build -mod=mod -trimpath -tags "$GO_TAGS" -o bin/ ./...');
  await shell("bin/talos-config gen secrets >secrets");
});
afterAll(() => {
  rmSync(cwd, { recursive: true, force: true });
});

it("lacks exactly the keys that the program refuses", async () => {
  const known = await keysOf(pluginLibrary.talos);
  const newer = (await keysOf(pluginLibrary.comparedWith)).filter((key) => !known.includes(key));
  expect(newer).toEqual(pluginLibrary.newerKeys.map(({ kind, key }) => `${kind} ${key}`));
  for (const { kind, key } of pluginLibrary.newerKeys) {
    const talosPatches = { all: [{ apiVersion: "v1alpha1", kind, [key]: false }] };
    await expect(configure(settings({ talosPatches }), prodNodes.vpsCp0)).rejects.toThrow(key);
  }
});

it("registers exactly the kinds that the program accepts", async () => {
  const isRegistered = async (kind: string): Promise<boolean> => {
    writeFileSync(path.join(cwd, "kind"), `apiVersion: v1alpha1\nkind: ${kind}\n`);
    const output = await shell("bin/talos-config validate --config kind 2>&1 || true");
    return !output.includes("not registered");
  };
  // The schema of the library lacks some kinds.
  const inSchema = (await keysOf(pluginLibrary.talos)).flatMap(
    (key) => /^(\w+) kind$/.exec(key)?.[1] ?? [],
  );
  for (const kind of new Set([...pluginKinds, ...inSchema, "SysctlConfig"])) {
    expect([kind, await isRegistered(kind)]).toEqual([kind, pluginKinds.includes(kind)]);
  }
});

it("accepts the documents of each node, plain and encrypted", async () => {
  const examples = path.join(packageDirectory, "examples", "complete");
  const acme = { directory: "https://ca.example.org/", ca: rootCertificates[0] };
  const stacks = ["hybrid", "home"].map((name) => loadSettings(examples, name, features));
  for (const stack of [...stacks, settings({ certificates: { acme } })]) {
    for (const node of stack.nodes.flatMap((one) => [one, { ...one, diskEncryption: true }])) {
      expect(await configure(stack, node)).toBe("");
    }
  }
});

it.each(["controlplane", "worker"])(
  "generates for a %s what existing clusters have",
  async (role) => {
    expect(await shell(generate(role, generatorContract))).toBe(
      await shell(generate(role, "v1.13.9")),
    );
  },
);

it("kills an application with a limit before the API server, unless that has grown far", async () => {
  await configure(settings(), prodNodes.vpsCp0);
  const score = async (uid: string, usedMiB: number, limitMiB = 0): Promise<number> =>
    Number(await shell(`bin/oomscore config /kubepods/burstable/pod${uid} ${usedMiB} ${limitMiB}`));
  const application = await score("0b1c2d3e-1111-4222-8333-444455556666", 300, 512);
  const apiServer = "0b1c2d3e111142228333444455556666";
  expect(application).toBeGreaterThan(0);
  expect(await score(apiServer, 1_500)).toBeLessThanOrEqual(0);
  expect(await score(apiServer, 4_000)).toBeGreaterThan(application);
});
