import { spawn } from "node:child_process";
import { once } from "node:events";
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { stringify } from "yaml";
import { pulumiArguments } from "../../../../base/pulumi/process";
import { program, root } from "../../../../base/root";
import { offlineEnvironment } from "../../../../simulation/engine/offlineEnvironment";
import { installPlugins } from "../../../../simulation/plugins/install";
import { fillToolCache } from "../../../support/toolCache";
import type { DaemonStage } from "../../grounds/daemons/run";
import { attempt, type Finished, run } from "../../grounds/daemons/command";
import { DrillBucket } from "../../grounds/cluster/bucket";

const directory = "/run/state";

export const places = {
  project: `${directory}/project`,
  /** The `file://` state backend. */
  backend: `${directory}/backend`,
  /** The remote with backups. */
  remote: `${directory}/remote`,
  identity: `${directory}/identity.txt`,
} as const;

export const s3 = "127.0.0.1:9440";
export const backends = {
  files: `file://${places.backend}`,
  s3: `s3://drill?endpoint=${s3}&disableSSL=true&s3ForcePathStyle=true`,
} as const;

export const stackFile = "Pulumi.prod.yaml";

const filesIn = (parent: string): readonly string[] =>
  existsSync(parent) ? readdirSync(parent, { recursive: true, encoding: "utf8" }).toSorted() : [];

/** Backups on the remote, oldest first. */
export const backups = (): readonly string[] =>
  filesIn(places.remote).filter((file) => file.endsWith(".age"));
export const hasUnverifiedBackup = (): boolean =>
  filesIn(places.remote).some((file) => file.endsWith(".unverified"));
/** The id of the process that holds the stack. */
export function lockHolder(): number | undefined {
  const locks = `${places.backend}/.pulumi/locks`;
  try {
    const file = filesIn(locks).find((name) => name.endsWith(".json")) ?? "";
    const lock = readFileSync(path.join(locks, file), "utf8");
    return (JSON.parse(lock) as { readonly pid: number }).pid;
  } catch {
    // There is no lock, or the engine removes it at this moment.
    return undefined;
  }
}
export const hasStack = (): boolean =>
  filesIn(`${places.backend}/.pulumi/stacks`).some((file) => file.endsWith("prod.json"));

export const recipientOf = async (identity: string): Promise<string> =>
  (await run("age-keygen", ["-y", identity])).trim();

/** Runs the engine. @throws Error when it fails */
export const pulumi = (...args: readonly string[]): Promise<string> =>
  run("pulumi", pulumiArguments(args));

/** Sets the secret of the configuration, and deploys. */
export async function deploy(token: string): Promise<void> {
  await pulumi("config", "set", "--secret", "--stack", "prod", "token", token);
  await pulumi("up", "--stack", "prod", "--yes", "--skip-preview");
}

/** The resources and outputs with decrypted secrets: an import encrypts them anew. */
export async function decryptedState(): Promise<unknown> {
  const text = await pulumi("stack", "export", "--stack", "prod", "--show-secrets");
  const { deployment } = JSON.parse(text) as { readonly deployment: object };
  return { ...deployment, manifest: undefined };
}

/** Deletes the `file://` backend and the stack file. */
export function loseEverything(): void {
  for (const one of [places.backend, stackFile]) rmSync(one, { recursive: true, force: true });
  mkdirSync(places.backend);
}

/** `hybrid state`, with the PATH of the stage. */
const stateCommand: readonly string[] = ["node", ...program("cli/main.ts"), "state"];

export const backupCommand = (remote: string = places.remote): readonly string[] => [
  ...stateCommand,
  "backup",
  "--stack",
  "prod",
  "--remote",
  remote,
];
export const backUp = (remote?: string): Promise<Finished> => attempt("env", backupCommand(remote));

const restoreDefaults = {
  "--stack": "prod",
  "--identity": places.identity,
  "--remote": places.remote,
};

export const restoreCommand = (...options: readonly string[]): readonly string[] => [
  ...stateCommand,
  "restore",
  ...Object.entries(restoreDefaults).flatMap((option) =>
    options.includes(option[0]) ? [] : option,
  ),
  ...options,
];

/** Restores the newest backup. An option replaces its default. */
export const restore = (...options: readonly string[]): Promise<Finished> =>
  attempt("env", restoreCommand(...options));

/**
 * Runs a command, and kills a process of it.
 *
 * @param victim gets the command's process group, and returns what to kill as soon as it is time
 */
export async function killDuring(
  [command = "", ...args]: readonly string[],
  victim: (group: number) => number | undefined | Promise<number | undefined>,
): Promise<void> {
  const child = spawn(command, args, { detached: true, stdio: "ignore" });
  const exited = once(child, "exit");
  for (;;) {
    if (child.pid === undefined || child.exitCode !== null) throw new Error("nothing to kill");
    const pid = await victim(-child.pid);
    if (pid !== undefined) {
      process.kill(pid, "SIGKILL");
      break;
    }
    await sleep(20);
  }
  await exited;
}

/** Creates a project on the real engine, with a deployed stack and an S3 server beside it. */
export async function openStage(): Promise<DaemonStage> {
  const home = `${directory}/home`;
  for (const one of [places.project, places.backend, home]) mkdirSync(one, { recursive: true });
  process.chdir(places.project);
  const env = {
    ...offlineEnvironment(root, { home, state: places.backend }, process.env),
    HOME: home,
    HYBRID_CACHE: `${directory}/cache`,
    NO_COLOR: "1",
    // Each source must keep the space.
    PULUMI_CONFIG_PASSPHRASE: "ends with a space ",
    AWS_REGION: "us-east-1",
    AWS_ACCESS_KEY_ID: "drill",
    AWS_SECRET_ACCESS_KEY: "drill",
    RCLONE_CONFIG_STORE_TYPE: "s3",
    RCLONE_CONFIG_STORE_PROVIDER: "Other",
    RCLONE_CONFIG_STORE_ENV_AUTH: "true",
    RCLONE_CONFIG_STORE_ENDPOINT: `http://${s3}`,
  };
  // Child processes do not get an object that replaces `process.env`.
  for (const name of Object.keys(process.env)) Reflect.deleteProperty(process.env, name);
  Object.assign(process.env, env);
  installPlugins({ home });
  fillToolCache(env.HYBRID_CACHE);
  const requires = (...files: readonly string[]): string =>
    files.map((file) => `require(${JSON.stringify(path.join(root, file))});\n`).join("");
  await run("age-keygen", ["--output", places.identity]);
  const runtime = { name: "nodejs", options: { typescript: false } };
  for (const [file, text] of Object.entries({
    "Pulumi.yaml": stringify({ name: "drill", runtime }),
    "package.json": JSON.stringify({ name: "drill", main: "index.js" }),
    "index.js": `${requires("tools/loader/typescript.js")}module.exports = ${requires("tests/drills/backups/state/program.ts")}`,
    "backup.yaml": stringify({
      recipients: [await recipientOf(places.identity)],
      keep: { count: 2, days: 0 },
    }),
  })) {
    writeFileSync(file, text);
  }
  symlinkSync(path.join(root, "node_modules"), "node_modules");
  await new DrillBucket(s3).started();
  await pulumi("stack", "init", "prod", "--no-select");
  await deploy("first");
  return { signal: new AbortController().signal, tables: new Map() };
}
