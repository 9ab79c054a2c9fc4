import { spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { closeSync, existsSync, mkdtempSync, openSync, rmSync, writeSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import type { Role } from "../../config/schema";
import { toolDirectory } from "../installation";

/** A text that `talosctl` reads as a file. Some options need `@` before the file name. */
interface Input {
  readonly text: string;
  readonly prefix?: "@";
}

interface CommandResult {
  readonly isSuccess: boolean;
  readonly stdout: string;
  readonly stderr: string;
}

const standardStreams = 3;

export class TalosctlMissing extends Error {}

/**
 * Opens a temporary file that is already deleted. Configurations contain keys, which must not remain on
 * the disk if the process is killed.
 */
function unlinkedFile(text: string): number {
  const directory = mkdtempSync(path.join(tmpdir(), "talosctl-"));
  try {
    const descriptor = openSync(path.join(directory, "input"), "wx+", 0o600);
    const bytes = Buffer.from(text);
    for (let at = 0; at < bytes.length;) at += writeSync(descriptor, bytes, at, undefined, at);
    return descriptor;
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Prefers `talos-config`, which has the same commands and starts five times as fast. */
const program = (): string =>
  ["talos-config", "talosctl"].map((name) => path.join(toolDirectory, name)).find(existsSync) ??
  "talosctl";

/** Runs the real `talosctl`. These commands need no network. */
function run(...parts: readonly (string | Input)[]): Promise<CommandResult> {
  const descriptors: number[] = [];
  const args = parts.map((part) => {
    if (typeof part === "string") return part;
    descriptors.push(unlinkedFile(part.text));
    return `${part.prefix ?? ""}/dev/fd/${standardStreams + descriptors.length - 1}`;
  });
  return new Promise<CommandResult>((resolve, reject) => {
    const child = spawn(program(), args, { stdio: ["ignore", "pipe", "pipe", ...descriptors] });
    let [stdout, stderr] = ["", ""];
    child.stdout?.setEncoding("utf8").on("data", (text: string) => (stdout += text));
    child.stderr?.setEncoding("utf8").on("data", (text: string) => (stderr += text));
    child.on("error", (error) => {
      const isMissing = "code" in error && error.code === "ENOENT";
      reject(isMissing ? new TalosctlMissing("talosctl: not found. Fix: run 'make setup'") : error);
    });
    child.on("close", (code) => {
      resolve({ isSuccess: code === 0, stdout, stderr: stderr.trim() });
    });
  }).finally(() => {
    descriptors.forEach(closeSync);
  });
}

const cache = new Map<string, Promise<CommandResult>>();

/** Caches the results, because each start takes time. */
function cached(...parts: readonly (string | Input)[]): Promise<CommandResult> {
  const key = createHash("sha256").update(JSON.stringify(parts)).digest("hex");
  const result = cache.get(key) ?? run(...parts);
  cache.set(key, result);
  return result;
}

async function output(...parts: readonly (string | Input)[]): Promise<string> {
  return succeeded(await run(...parts));
}

function succeeded({ isSuccess, stdout, stderr }: CommandResult): string {
  if (!isSuccess) throw new Error(stderr);
  return stdout;
}

/** Generates machine secrets as YAML. */
export const generateSecrets = (talosVersion: string): Promise<string> =>
  output("gen", "secrets", ...version("--talos-version", talosVersion), "--output-file", "-");

export interface GenerateRequest {
  readonly clusterName: string;
  readonly endpoint: string;
  /** YAML from `generateSecrets`. */
  readonly secrets: string;
  readonly role: Role;
  /** Talos version that the configuration must support; empty: that of `talosctl`. */
  readonly talosVersion: string;
  /** Empty: the default of `talosctl`. */
  readonly kubernetesVersion: string;
  readonly patches: readonly string[];
  readonly hasDocs: boolean;
  readonly hasExamples: boolean;
}

/** Generates a machine configuration as YAML. */
export const generateConfiguration = (request: GenerateRequest): Promise<string> =>
  output(
    "gen",
    "config",
    request.clusterName,
    request.endpoint,
    "--with-secrets",
    { text: request.secrets },
    "--output-types",
    request.role,
    ...version("--talos-version", request.talosVersion),
    ...version("--kubernetes-version", request.kubernetesVersion.replace(/^v/, "")),
    `--with-docs=${request.hasDocs}`,
    `--with-examples=${request.hasExamples}`,
    ...request.patches.flatMap((text) => ["--config-patch", { text, prefix: "@" as const }]),
    "--output",
    "-",
  );

/** Generates an administrator's talosconfig. */
export const generateTalosconfig = (secrets: string): Promise<string> =>
  output(
    "gen",
    "config",
    "cluster",
    "https://localhost:6443",
    "--with-secrets",
    { text: secrets },
    "--output-types",
    "talosconfig",
    "--output",
    "-",
  );

/**
 * Applies patches to a configuration.
 * @throws Error with the output of `talosctl` for an invalid patch
 */
export async function patchConfiguration(
  configuration: string,
  patches: readonly string[],
): Promise<string> {
  const result = await cached(
    "machineconfig",
    "patch",
    { text: configuration },
    ...patches.flatMap((text) => ["--patch", { text, prefix: "@" as const }]),
  );
  return succeeded(result);
}

/** The validation errors of a configuration; empty if it is valid. */
export async function validationErrors(configuration: string): Promise<string> {
  const parts = ["validate", "--config", { text: configuration }, "--mode", "cloud"] as const;
  const { isSuccess, stdout, stderr } = await cached(...parts);
  return isSuccess ? "" : stderr || stdout.trim() || "talosctl validate failed";
}

function version(flag: string, value: string): readonly string[] {
  return value === "" ? [] : [flag, value];
}
