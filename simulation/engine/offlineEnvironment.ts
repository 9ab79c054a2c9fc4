import path from "node:path";
import { simulatedVariable } from "../../config/run/simulatedRun";
import { stepsTakenVariable } from "../../config/run/skippedSteps";

export interface OfflineDirectories {
  /** PULUMI_HOME with the plugins. Also the directory for temporary files. */
  readonly home: string;
  /** Directory of the Pulumi state. */
  readonly state: string;
}

/** Offline stacks contain no real secrets. */
export const offlinePassphrase = "offline";

const preload = require.resolve("./preload.js");

/** Variables that configure real accounts, clusters or stacks. The switch for the type check of a program stays. */
const isExcluded = (name: string): boolean =>
  /^(PULUMI_(?!NODEJS_TRANSPILE_ONLY$)|HCLOUD_|PROXMOX_VE_|TALOSCONFIG$|KUBECONFIG$|HELM_)/.test(
    name,
  );

/** PATH with the project's tools before the user's. */
const searchPath = (root: string, inherited = ""): string =>
  [
    path.join(root, ".tools", "bin"),
    path.join(root, ".tools", "restic", "bin"),
    path.join(root, "node_modules", ".bin"),
    ...(inherited === "" ? [] : [inherited]),
  ].join(path.delimiter);

/**
 * Environment of an engine without accounts and network access. It has its own state and plugins, and
 * does not download missing plugins.
 */
export function offlineEnvironment(
  root: string,
  { home, state }: OfflineDirectories,
  inherited: NodeJS.ProcessEnv,
): NodeJS.ProcessEnv {
  const hostsWithoutProxy = [
    inherited["NO_PROXY"] ?? inherited["no_proxy"],
    "127.0.0.1",
    "localhost",
  ];
  const noProxy = hostsWithoutProxy.filter(Boolean).join(",");
  const kept = Object.entries(inherited).filter(([name]) => !isExcluded(name));
  return {
    ...Object.fromEntries(kept),
    PATH: searchPath(root, inherited["PATH"]),
    // Engine, program and plugins connect to each other on this machine.
    NO_PROXY: noProxy,
    no_proxy: noProxy,
    NODE_OPTIONS: `${inherited["NODE_OPTIONS"] ?? ""} --require ${JSON.stringify(preload)}`,
    // The engine collects garbage less often.
    GOGC: "400",
    // The engine runs `git status`, which would write the index.
    GIT_OPTIONAL_LOCKS: "0",
    [simulatedVariable]: "true",
    // Simulated pods have no data, and the bucket of the stack file does not exist.
    [stepsTakenVariable]: "true",
    PULUMI_HOME: home,
    PULUMI_BACKEND_URL: `file://${state}`,
    PULUMI_CONFIG_PASSPHRASE: offlinePassphrase,
    PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION: "true",
    PULUMI_IGNORE_AMBIENT_PLUGINS: "true",
    PULUMI_DISABLE_REGISTRY_RESOLVE: "true",
    PULUMI_SKIP_UPDATE_CHECK: "true",
    // Temporary files are deleted together with `home`, also after a crash.
    TMPDIR: home,
  };
}
