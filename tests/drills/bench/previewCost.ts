import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { provideSnapshot } from "../../../cli/commands/preview/simulatedSnapshot";
import { withCheckpointsFor } from "../../../base/pulumi/checkpoints";
import { root } from "../../../base/root";
import { features } from "../../../platform/features";
import { dummyStackFile, encryptionSaltOf } from "../../../simulation/engine/dummyStack";
import { makeStack } from "../../../simulation/engine/makeStack";
import { offlineEnvironment } from "../../../simulation/engine/offlineEnvironment";
import { installPlugins } from "../../../simulation/plugins/install";
import { Store } from "../../../simulation/store";
import { LabError } from "../../../lab/lab";
import { timed } from "./processorTime";

/** What an offline preview took, with the engine and every process that it started. */
export interface Cost {
  readonly cpuSeconds: number;
  /** The highest sum of resident memory. */
  readonly memoryMiB: number;
  /** With components. */
  readonly resources: number;
}

/** Runs a preview with further options of `pulumi`, and with the program in a directory. */
export type Preview = (options?: readonly string[], program?: string) => Promise<Cost>;

export function writeProject(directory: string, files: Readonly<Record<string, string>>): string {
  mkdirSync(directory, { recursive: true });
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(directory, name), text);
  return directory;
}

export const javaScriptRuntime =
  "runtime: { name: nodejs, options: { typescript: false } }\nmain: index.js\n";

/** Of all processes of a session. The engine gives each plugin a process group of its own. */
function residentKiB(session: number | undefined): number {
  const ofProcess = (pid: string): number => {
    try {
      const status = readFileSync(`/proc/${pid}/status`, "utf8");
      const field = (name: string): number =>
        Number(new RegExp(String.raw`^${name}:\s*(\d+)`, "m").exec(status)?.[1] ?? 0);
      return field("NSsid") === session ? field("VmRSS") : 0;
    } catch {
      // It has ended.
      return 0;
    }
  };
  const pids = readdirSync("/proc").filter((name) => /^\d+$/.test(name));
  return pids.reduce((sum, pid) => sum + ofProcess(pid), 0);
}

async function measured(
  args: readonly string[],
  cwd: string,
  env: NodeJS.ProcessEnv,
): Promise<Cost> {
  let peakKiB = 0;
  let sampler: NodeJS.Timeout | undefined;
  const { code, output, cpuSeconds } = await timed(["pulumi", ...args], {
    cwd,
    env: withCheckpointsFor(args, env),
    onStart: ({ pid }) => {
      sampler = setInterval(() => (peakKiB = Math.max(peakKiB, residentKiB(pid))), 500);
    },
  }).finally(() => {
    clearInterval(sampler);
  });
  if (code !== 0) throw new LabError(`'pulumi ${args.join(" ")}' failed:\n${output}`);
  return {
    cpuSeconds,
    memoryMiB: peakKiB / 1_024,
    resources: Number(/\+ (\d+) to create/.exec(output)?.[1] ?? 0),
  };
}

/** Creates an offline stack in an empty directory. */
export async function previewOf(directory: string, stackFile: string): Promise<Preview> {
  const stack = "bench";
  const directories = { home: path.join(directory, "home"), state: path.join(directory, "state") };
  mkdirSync(directories.state, { recursive: true });
  const world = new Store(installPlugins(directories));
  provideSnapshot(world, stackFile);
  world.close();
  const env = offlineEnvironment(root, directories, process.env);
  const pulumi = async (args: readonly string[]): Promise<void> => {
    await measured(args, directory, env);
  };
  const salt = encryptionSaltOf(
    readFileSync(await makeStack({ root, directory, stack, pulumi }), "utf8"),
  );
  const config = path.join(directory, "config.yaml");
  writeFileSync(config, dummyStackFile(stackFile, salt, features));
  const preview = ["preview", "--non-interactive", "--color", "never", "--stack", stack];
  return (options = [], program = root) =>
    measured([...preview, "--config-file", config, "--cwd", program, ...options], directory, env);
}

/** The options for the policy pack of a checkout. */
export const packOf = (checkout: string): readonly string[] => [
  "--policy-pack",
  path.join(checkout, "policies"),
];

/** The options for a pack with one rule that checks nothing. */
export const emptyPack = (directory: string): readonly string[] => [
  "--policy-pack",
  writeProject(path.join(directory, "one-rule"), {
    "PulumiPolicy.yaml": `version: 0.0.1\n${javaScriptRuntime}`,
    "package.json": '{ "name": "one-rule", "version": "0.0.1" }',
    "index.js": `const { PolicyPack } = require("${root}/node_modules/@pulumi/policy");
new PolicyPack("one-rule", {
  policies: [{ name: "nothing", description: "Nothing.", validateResource: () => {} }],
});`,
  }),
];
