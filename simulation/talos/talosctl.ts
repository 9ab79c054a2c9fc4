import { createHash } from "node:crypto";
import { closeSync, existsSync, mkdtempSync, openSync, rmSync, writeSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { run, type SyncResult } from "../../base/processes";
import type { Role } from "../../config/sections/settings";
import { toolDirectory } from "../installation";

/** A text that `talosctl` reads as a file. Some options need `@` before the file name. */
interface Input {
  readonly text: string;
  readonly prefix?: "@";
}

const standardStreams = 3;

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
function talosctl(...parts: readonly (string | Input)[]): Promise<SyncResult> {
  const descriptors: number[] = [];
  const args = parts.map((part) => {
    if (typeof part === "string") return part;
    descriptors.push(unlinkedFile(part.text));
    return `${part.prefix ?? ""}/dev/fd/${standardStreams + descriptors.length - 1}`;
  });
  return run(program(), args, { stdio: ["ignore", "pipe", "pipe", ...descriptors] }).finally(() => {
    descriptors.forEach(closeSync);
  });
}

const cache = new Map<string, Promise<SyncResult>>();

/** Caches the results, because each start takes time. */
function cached(...parts: readonly (string | Input)[]): Promise<SyncResult> {
  const key = createHash("sha256").update(JSON.stringify(parts)).digest("hex");
  const result = cache.get(key) ?? talosctl(...parts);
  cache.set(key, result);
  return result;
}

async function output(...parts: readonly (string | Input)[]): Promise<string> {
  return succeeded(await talosctl(...parts));
}

function succeeded({ code, stdout, stderr }: SyncResult): string {
  if (code === 0) return stdout;
  throw new Error(
    stderr.trim() ||
      `${program()} has exited with code ${code} and no message. Fix: rm -r .tools/bin && hybrid tools`,
  );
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
  const { code, stdout, stderr } = await cached(...parts);
  return code === 0 ? "" : stderr.trim() || stdout.trim() || "talosctl validate failed";
}

function version(flag: string, value: string): readonly string[] {
  return value === "" ? [] : [flag, value];
}
