import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { Connection } from "../../../components/kubernetes/connection";
import { messageOf } from "../../../config/messageOf";
import type { Settings } from "../../../config/schema";
import { readStackFile } from "../../../config/stackFile";
import { loadSettings, printWarning } from "../../../config/stackSettings";
import { features } from "../../../features";
import type { Invocation } from "../../stack/command";
import { UsageError } from "../../base/command/exitCodes";
import { nameOf } from "../../stack/cluster/objects";
import type { ClusterMap } from "./model";
import { clusterMap, mapPage } from "./page";
import { readCluster } from "./readCluster";

interface Options {
  readonly output: string | undefined;
  readonly offline: boolean;
  readonly kubeconfig: string | undefined;
}

/** Pulumi writes these keys into the file of a stack that has a state. */
const mayBeDeployed = (text: string): boolean =>
  /\b(encryptionsalt|secretsprovider|secure)["']?\s*:/.test(text);

async function mapOfFile(
  settings: Settings,
  file: string,
  signal: AbortSignal,
): Promise<ClusterMap> {
  const cluster = await readCluster(Connection.fromKubeconfigFiles(file), signal);
  const names = cluster.nodes.map(nameOf);
  if (settings.nodes.some(({ name }) => names.includes(name))) return clusterMap(settings, cluster);
  throw new UsageError(
    `--kubeconfig: expected the cluster of this stack, got one with ${names.length > 0 ? `the nodes ${names.join(", ")}` : "no node"}. Fix: name its stack with --stack`,
  );
}

async function mapOf(invocation: Invocation<Options>): Promise<ClusterMap> {
  const { directory, stack, options, interruption } = invocation;
  const settings = loadSettings(directory, stack, features);
  if (options.kubeconfig !== undefined)
    return mapOfFile(settings, options.kubeconfig, interruption);
  if (options.offline || !mayBeDeployed(readStackFile(directory, stack)))
    return clusterMap(settings);
  process.stderr.write("reading the cluster; --offline skips it …\n");
  try {
    const { stackCluster } = await import("./stackCluster");
    return clusterMap(settings, await stackCluster(invocation, settings));
  } catch (error) {
    interruption.throwIfAborted();
    printWarning(`the map shows only the stack file: ${messageOf(error)}`);
    return clusterMap(settings, undefined, [
      "The cluster could not be read. This page shows the plan of the stack file, not what runs now.",
    ]);
  }
}

export async function run(invocation: Invocation<Options>): Promise<number> {
  const { directory, stack, options } = invocation;
  if (options.offline && options.kubeconfig !== undefined)
    throw new UsageError("--offline: excludes --kubeconfig. Fix: give one of them");
  const file = path.resolve(directory, options.output ?? path.join("dist", "map", `${stack}.html`));
  if (!/\.html?$/i.test(file)) {
    throw new UsageError(
      `--output: expected a file name that ends in .html, got '${options.output ?? ""}'. Fix: --output cluster.html`,
    );
  }
  const page = mapPage(await mapOf(invocation));
  try {
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, page);
  } catch (error) {
    const reason = (error as NodeJS.ErrnoException).code ?? messageOf(error);
    throw new Error(
      `${file}: cannot be written (${reason}). Fix: name another file with --output`,
      {
        cause: error,
      },
    );
  }
  console.log(file);
  return 0;
}
