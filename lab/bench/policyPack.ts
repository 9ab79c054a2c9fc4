import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { run } from "../../config/processes";
import { root } from "../../config/root";
import { readStackFile } from "../../config/stackFile";
import { features } from "../../features";
import { dummyStackFile, encryptionSaltOf } from "../../simulation/engine/dummyStack";
import { makeStack } from "../../simulation/engine/makeStack";
import { offlineEnvironment } from "../../simulation/engine/offlineEnvironment";
import { installPlugins } from "../../simulation/plugins/install";
import { largeStackFile } from "../drills/scenarios/scaleInventory";
import { type Bench, median, rounds } from "./bench";

const pack = path.join(root, "policies");

/** A preview with no policy pack, with a pack of one rule, and with the pack of the project. */
const packs = ["none", "one", "ours"] as const;
type Pack = (typeof packs)[number];

interface Measured {
  readonly resources: number;
  /** Of the engine and every process that it started, in each round. */
  readonly cpuSeconds: Readonly<Record<Pack, readonly number[]>>;
}

function writeProject(directory: string, files: Readonly<Record<string, string>>): string {
  mkdirSync(directory, { recursive: true });
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(directory, name), text);
  return directory;
}

const runtime = "runtime: { name: nodejs, options: { typescript: false } }\nmain: index.js\n";

const oneRulePack = (directory: string): string =>
  writeProject(path.join(directory, "one-rule"), {
    "PulumiPolicy.yaml": `version: 0.0.1\n${runtime}`,
    "package.json": '{ "name": "one-rule", "version": "0.0.1" }',
    "index.js": `const { PolicyPack } = require("${root}/node_modules/@pulumi/policy");
new PolicyPack("one-rule", {
  policies: [{ name: "nothing", description: "Nothing.", validateResource: () => {} }],
});`,
  });

/** Measures previews of a stack, alternating between the packs. */
async function measure(directory: string, stack: string, stackFile: string): Promise<Measured> {
  const directories = { home: path.join(directory, "home"), state: path.join(directory, "state") };
  mkdirSync(directories.state, { recursive: true });
  installPlugins(directories);
  const env = offlineEnvironment(root, directories, process.env);
  const pulumi = async (args: readonly string[]): Promise<string> => {
    // The shell prints the processor time of the processes that it has waited for.
    const script = 'pulumi "$@" && times';
    const { code, output } = await run("sh", ["-c", script, "sh", ...args], {
      cwd: directory,
      env,
      interrupts: "group",
    });
    if (code !== 0) throw new Error(`'pulumi ${args.join(" ")}' failed:\n${output}`);
    return output;
  };
  const init = async (args: readonly string[]): Promise<void> => {
    await pulumi(args);
  };
  const created = await makeStack({ root, directory, stack, pulumi: init });
  const config = path.join(directory, "config.yaml");
  writeFileSync(
    config,
    dummyStackFile(stackFile, encryptionSaltOf(readFileSync(created, "utf8")), features),
  );
  // A large stack exceeds the budget.
  const settings = path.join(directory, "advisory.json");
  writeFileSync(settings, JSON.stringify({ all: "advisory" }));
  const options: Readonly<Record<Pack, readonly string[]>> = {
    none: [],
    one: ["--policy-pack", oneRulePack(directory)],
    ours: ["--policy-pack", pack, "--policy-pack-config", settings],
  };
  const cpuSeconds: Record<Pack, number[]> = { none: [], one: [], ours: [] };
  let resources = 0;
  for (let round = 0; round < rounds; round += 1) {
    for (const name of packs) {
      const output = await pulumi([
        "preview",
        "--non-interactive",
        "--color",
        "never",
        "--cwd",
        root,
        "--stack",
        stack,
        "--config-file",
        config,
        ...options[name],
      ]);
      const [times = ""] = output.trimEnd().split("\n").slice(-1);
      // Bash prints the decimal separator of the locale.
      const parts = [...times.replaceAll(",", ".").matchAll(/(\d+)m([\d.]+)s/g)];
      cpuSeconds[name].push(parts.reduce((sum, [, m, s]) => sum + 60 * Number(m) + Number(s), 0));
      resources = Number(/\+ (\d+) to create/.exec(output)?.[1] ?? 0);
    }
  }
  return { resources, cpuSeconds };
}

/** The processor time that the policy pack adds to a preview. */
export const policyPack: Bench = {
  name: "policy-pack",
  title: "Policy pack",
  run: async (directory, say) => {
    const stackFiles = {
      production: readStackFile(root, "prod"),
      large: largeStackFile(readStackFile(root, "lab"), 100),
    };
    const rows = [
      `| processor time, median of ${rounds} | no pack | one empty rule | ours | ours over one rule |`,
      "| --- | ---: | ---: | ---: | ---: |",
    ];
    for (const [stack, text] of Object.entries(stackFiles)) {
      say(`previews of the ${stack} stack …`);
      const { resources, cpuSeconds } = await measure(path.join(directory, stack), stack, text);
      const cells = packs.map((name) => `${median(cpuSeconds[name]).toFixed(2)} s`).join(" | ");
      // The speed of the machine changes less within a round than between rounds.
      const percents = cpuSeconds.ours.map((ours, round) =>
        Math.round(100 * (ours / (cpuSeconds.one[round] ?? Number.NaN) - 1)),
      );
      const overhead = `${median(percents)} % (${Math.min(...percents)} to ${Math.max(...percents)})`;
      rows.push(`| ${stack} stack, ${resources} resources | ${cells} | ${overhead} |`);
    }
    return rows.join("\n");
  },
};
