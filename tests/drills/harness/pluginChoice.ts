import path from "node:path";
import { type PluginName, pluginNames, plugins } from "../../../catalog/plugins";
import { runPulumi } from "../../../base/pulumi/process";
import { root } from "../../../base/root";
import { installPlugin, pluginFile } from "../../../simulation/plugins/install";
import type { DrillContext } from "./drill";
import { CannotRunError } from "./cannotRunError";
import { isProgram } from "./givenProgram";

/* The variable PLUGINS: `official`, or a list such as `talos=/path/to/plugin,random=official`. */

const official = "official";
const officialHome = path.join(root, ".tools", official);

/** The official Kubernetes plugin would download the charts. */
const replaceable = pluginNames.filter((name) => name !== "kubernetes");

/** `official` or a path, by plugin. */
function requestedPlugins({ PLUGINS = "" }: NodeJS.ProcessEnv): ReadonlyMap<PluginName, string> {
  const entries = PLUGINS.split(",").flatMap((entry) => entry.trim() || []);
  return new Map(
    entries.flatMap((entry): [PluginName, string][] => {
      if (entry === official) return replaceable.map((name) => [name, official]);
      const [, key, source = ""] = /^(\w+)=(official|\/.+)$/.exec(entry) ?? [];
      const name = replaceable.find((one) => one === key);
      if (name !== undefined) return [[name, source]];
      throw new Error(
        `PLUGINS: unknown entry, got '${entry}'. Fix: write 'official', '<plugin>=official' or '<plugin>=<absolute path>', with one of ${replaceable.join(", ")}`,
      );
    }),
  );
}

/** Precedes a drill, whose network namespace may have no route out. Pulumi skips what is installed. */
export async function downloadOfficialPlugins(signal: AbortSignal): Promise<void> {
  for (const [name, source] of requestedPlugins(process.env)) {
    if (source !== official) continue;
    const { version, server } = plugins[name];
    const from = server === undefined ? [] : ["--server", server];
    const { code } = await runPulumi(
      ["plugin", "install", "resource", name, version, "--exact", ...from],
      { env: { ...process.env, PULUMI_HOME: officialHome }, stdio: "inherit", signal },
    );
    if (code === 0) continue;
    throw new CannotRunError(
      `PLUGINS: cannot download ${name} ${version}. Fix: check the connection, and set GITHUB_TOKEN if GitHub limits your address`,
    );
  }
}

/**
 * Replaces models by the plugins that PLUGINS requests, and prints the origin of each plugin.
 *
 * @param home PULUMI_HOME with the models. A new `Lab` installs them again.
 * @param local the plugins for which the drill has local endpoints, each with its default: a built program, or `model`
 * @returns the plugins that are no models
 */
export function choosePlugins(
  context: Pick<DrillContext, "measure">,
  home: string,
  local: Readonly<Partial<Record<PluginName, string>>>,
  env = process.env,
): readonly PluginName[] {
  const requested = requestedPlugins(env);
  const defaults = { random: "model", ...local };
  return pluginNames.filter((name) => {
    const source = defaults[name] && (requested.get(name) ?? defaults[name]);
    if (source === undefined || source === "model") {
      const reason = requested.has(name) ? ", because this drill has no endpoint for it" : "";
      context.measure(`plugin ${name}`, `modelled${reason}`);
      return false;
    }
    const file = source === official ? pluginFile(officialHome, name) : source;
    if (!isProgram(file)) {
      throw new CannotRunError(
        `plugin ${name}: no executable file, got ${file}. Fix: check PLUGINS, and start the drill with 'make drill'`,
      );
    }
    installPlugin(home, name, [file]);
    const origin = source === official ? `official ${plugins[name].version}` : `built, ${file}`;
    context.measure(`plugin ${name}`, origin);
    return true;
  });
}
