import { existsSync, realpathSync, rmSync, statSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import path from "node:path";
import { type PluginName, pluginNames, plugins as pins } from "../../catalog/plugins";
import { program } from "../../base/root";
import { replaceFile } from "../../base/replaceFile";
import { shellQuote } from "../../base/shell";

/** The plugins need Node 26, which the project installs for itself. */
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

/** Where the engine with this PULUMI_HOME looks for the pinned version of a plugin. */
export const pluginFile = (home: string, name: PluginName): string =>
  path.join(home, "plugins", `resource-${name}-v${pins[name].version}`, `pulumi-resource-${name}`);

const execLine = (command: readonly string[]): string =>
  `exec ${command.map(shellQuote).join(" ")} "$@"`;

function writePlugin(home: string, name: PluginName, lines: readonly string[]): void {
  const file = pluginFile(home, name);
  // This file marks an incomplete installation.
  rmSync(`${path.dirname(file)}.partial`, { force: true });
  replaceFile(file, ["#!/bin/sh", ...lines, ""].join("\n"), 0o755);
}

/** Makes the engine start a command as the pinned version of a plugin. */
export function installPlugin(home: string, name: PluginName, command: readonly string[]): void {
  writePlugin(home, name, [execLine(command)]);
}

/** Environment variable of an engine, with the address of `hostPlugins`. */
export const pluginHostVariable = "HYBRID_PLUGIN_HOST";

/** Asks the host for a provider, and prints its port. Without a host, or without Bash, the script goes on. */
function hostLine(args: readonly string[]): string {
  const [address, port] = [`$${pluginHostVariable}`, `\${${pluginHostVariable}%%:*}`];
  const request = `exec <>/dev/tcp/127.0.0.1/${port} && printf '%s %s\\n' "${address}" "$0" >&0 && exec cat`;
  const command = execLine(["bash", "-c", request, JSON.stringify(args)]);
  return `[ -n "${address}" ] && command -v bash >/dev/null && ${command}`;
}

export interface Installation {
  /** PULUMI_HOME of the engine. The user's own is rejected. */
  readonly home: string;
  /** Directory of the simulated world; default: below `home`. */
  readonly world?: string;
  /** The program that serves the plugins; default: `simulation/plugins/main.ts`, or the host of `pluginHostVariable`. */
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
  plugins,
}: Installation): string {
  if (path.resolve(home) === path.join(homedir(), ".pulumi")) {
    throw new Error(
      `${home}: simulated plugins would replace the official ones. Fix: use another directory`,
    );
  }
  for (const name of pluginNames) {
    const args = [name, pins[name].version, world];
    const command = [nodeProgram(), ...program(plugins ?? "simulation/plugins/main.ts"), ...args];
    writePlugin(home, name, [...(plugins ? [] : [hostLine(args)]), execLine(command)]);
  }
  disableDebugLogs(home);
  return world;
}
