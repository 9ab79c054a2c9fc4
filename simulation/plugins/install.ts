import {
  chmodSync,
  existsSync,
  mkdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { homedir } from "node:os";
import path from "node:path";
import { program } from "../../config/root";
import { version as talosVersion } from "../../sdks/talos/plugin";
import { providers } from "./providers";

/** The SDK package of each provider, which contains the plugin version. */
const sdkPackages: Readonly<Record<string, string>> = {
  hcloud: "@pulumi/hcloud",
  kubernetes: "@pulumi/kubernetes",
  proxmoxve: "@bpg/pulumi-proxmoxve",
  random: "@pulumi/random",
};

interface SdkManifest {
  readonly version: string;
  readonly pulumi?: { readonly version?: string };
}

/** The engine requires exactly this version. */
function pluginVersion(provider: string): string {
  // The package has this SDK compiled in.
  if (provider === "talos") return talosVersion;
  const manifestPath = require.resolve(`${sdkPackages[provider] ?? provider}/package.json`);
  const manifest = JSON.parse(readFileSync(manifestPath, "utf8")) as SdkManifest;
  return manifest.pulumi?.version ?? manifest.version;
}

const shellQuoted = (word: string): string => `'${word.replaceAll("'", String.raw`'\''`)}'`;

/** The plugins need Node 22, which the project installs for itself. */
function nodeProgram(): string {
  const places = require.resolve.paths("node") ?? [];
  const own = places.map((place) => path.join(place, "node", "bin", "node")).find(existsSync);
  return own === undefined ? process.execPath : realpathSync(own);
}

/**
 * The engine writes a debug log of every command, which takes a large part of its time. It has no setting for
 * this, but runs without the log if it cannot create the directory.
 */
function disableDebugLogs(home: string): void {
  const logs = path.join(home, "logs");
  if (statSync(logs, { throwIfNoEntry: false })?.isDirectory()) rmSync(logs, { recursive: true });
  writeFileSync(logs, "");
}

export interface Installation {
  /** PULUMI_HOME of the engine. The user's own is rejected. */
  readonly home: string;
  /** Directory of the simulated world; default: below `home`. */
  readonly world?: string;
  /** The program that serves the plugins; default: `simulation/plugins/main.ts`. */
  readonly plugins?: string;
}

/**
 * Installs the simulated plugins in PULUMI_HOME.
 *
 * @returns the directory of the simulated world
 */
export function installPlugins({
  home,
  world = path.join(home, "world"),
  plugins = "simulation/plugins/main.ts",
}: Installation): string {
  if (path.resolve(home) === path.join(homedir(), ".pulumi")) {
    throw new Error(
      `${home}: simulated plugins would replace the official ones. Fix: use another directory`,
    );
  }
  for (const name of Object.keys(providers)) {
    const version = pluginVersion(name);
    const directory = path.join(home, "plugins", `resource-${name}-v${version}`);
    const words = [nodeProgram(), ...program(plugins), name, version, world];
    // This file marks an incomplete installation.
    rmSync(`${directory}.partial`, { force: true });
    mkdirSync(directory, { recursive: true });
    const executable = path.join(directory, `pulumi-resource-${name}`);
    writeFileSync(executable, `#!/bin/sh\nexec ${words.map(shellQuoted).join(" ")} "$@"\n`);
    chmodSync(executable, 0o755);
  }
  disableDebugLogs(home);
  return world;
}
