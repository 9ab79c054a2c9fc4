import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { FixableError } from "../../../base/fixableError";
import { messageOf } from "../../../base/messageOf";
import { refuseSeveral, UsageError } from "../../base/command/exitCodes";
import type { Invocation } from "../../stack/command";
import type { StackContext } from "../../stack/context";
import { readStack } from "../../stack/readStack";
import { mayBeDeployed } from "../../stack/selectStack";
import { namedVersions } from "../../stack/state/clusterVersions";
import type { ClusterMap } from "./model";
import { clusterMap, mapPage } from "./page";
import { readCluster } from "./readCluster";

interface Options {
  readonly output: string | undefined;
  readonly offline: boolean;
  readonly kubeconfig: string | undefined;
}

/** @throws Error if the state or the cluster cannot be read */
async function deployedMap(context: StackContext): Promise<ClusterMap> {
  await context.prepare({ tools: ["pulumi"], passphrase: "optional" });
  const { resources } = (await context.state.decrypted()).deployment;
  const cluster =
    resources.length === 0
      ? undefined
      : await readCluster((await context.administrator()).cluster.impatient);
  return clusterMap(context.settings, cluster, [], resources);
}

/** For a stack that may be deployed, but was not read. */
function versionNotes(context: StackContext): readonly string[] {
  if (namedVersions(context).talosVersion !== undefined) return [];
  return [
    "The stack file has no talosVersion, so this page names the Talos of a new cluster. A deployed one keeps its own.",
  ];
}

async function mapOf(context: Invocation<Options>): Promise<ClusterMap> {
  const { directory, stack, options, settings, terminal } = context;
  if (options.kubeconfig !== undefined) {
    process.env["KUBECONFIG"] = options.kubeconfig;
    return clusterMap(settings, await readCluster(context.cluster));
  }
  if (!mayBeDeployed(readStack(directory, stack).text)) return clusterMap(settings);
  if (options.offline) return clusterMap(settings, undefined, versionNotes(context));
  terminal.note("reading the cluster; --offline skips it …");
  try {
    return await deployedMap(context);
  } catch (error) {
    context.interruption.throwIfAborted();
    terminal.warn(`the map shows only the stack file: ${messageOf(error)}`);
    return clusterMap(settings, undefined, [
      "The cluster could not be read. This page shows the plan of the stack file, not what runs now.",
      ...versionNotes(context),
    ]);
  }
}

export async function run(invocation: Invocation<Options>): Promise<number> {
  const { directory, stack, options } = invocation;
  refuseSeveral({ offline: options.offline, kubeconfig: options.kubeconfig });
  const file = path.resolve(directory, options.output ?? path.join("dist", "map", `${stack}.html`));
  if (!/\.html?$/i.test(file)) {
    throw new UsageError(
      `--output: expected a file name that ends in .html, got '${options.output ?? ""}'`,
      "--output cluster.html",
    );
  }
  const page = mapPage(await mapOf(invocation));
  try {
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, page);
  } catch (error) {
    const reason = (error as NodeJS.ErrnoException).code ?? messageOf(error);
    throw new FixableError(
      `${file}: cannot be written (${reason})`,
      "name another file with --output",
      { cause: error },
    );
  }
  invocation.terminal.print(file);
  return 0;
}
