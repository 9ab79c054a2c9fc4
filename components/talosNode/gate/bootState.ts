import { parseAllDocuments } from "yaml";
import { type Json, numberAt, textAt } from "../../../base/json";
import { messageOf } from "../../../base/messageOf";
import { sum } from "../../../base/sum";
import { fileFault, type MachineFile } from "../../../config/model/nodes/bootFiles";
import {
  type BootSettings,
  bootSettingsOf,
  changeNames,
  differingKeys,
  type Values,
} from "../../../config/model/nodes/bootSettings";
import { isFlagOfTalos } from "../../../config/model/nodes/etcdFlags";
import type { ClientCredentials } from "../../shared/certificates/clientCertificate";
import {
  listProcesses,
  listResources,
  type NodeProcess,
  permissionsOf,
  readFile,
} from "./machineState";
import type { Connection, TalosTarget } from "./talosApi";

/* Talos does not report what waits for a boot. So this compares a node's machine config with its files and processes. */

export interface BootState {
  /** The settings of its machine config that are not in effect. */
  readonly waiting: readonly string[];
  /** The entries of `machine.files` at which its next boot fails. */
  readonly failingFiles: readonly string[];
  /** Those of its machine config. */
  readonly etcdFlags: readonly string[];
  /** As its firmware reports them; 0 in a container, which has none. */
  readonly memoryMiB: number;
  readonly cores: number;
}

function readerOf(target: TalosTarget, credentials: ClientCredentials) {
  const connection: Connection = {};
  return {
    list: (namespace: string, type: string) =>
      listResources(target, credentials, namespace, type, undefined, connection),
    read: (path: string) => readFile(target, credentials, path, connection),
    permissions: (path: string) => permissionsOf(target, credentials, path, connection),
    processes: () => listProcesses(target, credentials, connection),
  };
}

type Reader = ReturnType<typeof readerOf>;

/** Talos keeps its resources in memory, so each boot starts them with version 1. */
const hasChanged = (resource: Json | undefined): boolean => Number(textAt(resource, "version")) > 1;

/** @param entries those of one path */
async function isWritten(node: Reader, path: string, entries: readonly MachineFile[]) {
  const text = await node.read(path);
  const start = entries.findLastIndex(({ op }) => op !== "append");
  const wanted = entries.slice(Math.max(start, 0)).map(({ content }) => content);
  const hasContent = start < 0 ? text?.endsWith(wanted.join("\n")) : text === wanted.join("\n");
  if (hasContent !== true) return false;
  return (await node.permissions(path)) === ((entries.at(-1)?.permissions ?? 0) & 0o777);
}

/** Talos changes a file outside /var by a mount of the same path from the file system of /var. */
async function coveredFiles(node: Reader): Promise<readonly string[]> {
  const mounts = ((await node.read("/proc/1/mountinfo")) ?? "").split("\n").map((line) => {
    const [device, root, path = ""] = line.split(" ").slice(2);
    return { device, root, path };
  });
  const ofVar = mounts.find(({ path, root }) => path === "/var" && root === "/")?.device;
  return mounts
    .filter(({ device, root, path }) => ofVar !== undefined && device === ofVar && root === path)
    .map(({ path }) => path);
}

async function waitingFiles(node: Reader, { files }: BootSettings): Promise<readonly string[]> {
  const paths = [...new Set(files.map(({ path }) => path))];
  const waiting = (await coveredFiles(node)).filter((path) => !paths.includes(path));
  for (const path of paths) {
    const entries = files.filter((file) => file.path === path);
    if (!(await isWritten(node, path, entries))) waiting.push(path);
  }
  return waiting.map(changeNames.file);
}

async function failingFiles(node: Reader, { files }: BootSettings): Promise<readonly string[]> {
  const failing = new Set<string>();
  for (const file of files) {
    const fault = fileFault(file, files);
    if (fault === "missing" ? (await node.read(file.path)) === undefined : fault !== undefined)
      failing.add(file.path);
  }
  return [...failing];
}

/** @param texts such as `key=value` */
function valuesIn(texts: readonly string[], isCompared: (key: string) => boolean): Values {
  const values = new Map<string, readonly string[]>();
  for (const text of texts) {
    const [key = "", ...rest] = text.split("=");
    if (isCompared(key)) values.set(key, [...(values.get(key) ?? []), rest.join("=")]);
  }
  return values;
}

async function waitingOfEtcd(
  node: Reader,
  { etcdFlags, etcd }: BootSettings,
  processes: readonly NodeProcess[],
): Promise<readonly string[]> {
  const [config] = await node.list("etcd", "EtcdConfigs.etcd");
  // A pod can run an etcd too.
  const args = processes
    .map((process) => process.args.split(" --"))
    .find((words) => words.includes("key-file=/system/secrets/etcd/server.key"));
  // An etcd that has not started reads its settings when it does.
  if (!hasChanged(config) || args === undefined) return [];
  const running = valuesIn(args.slice(1), (flag) => etcdFlags.has(flag) || !isFlagOfTalos(flag));
  const flags = differingKeys(etcdFlags, running);
  return flags.length > 0
    ? flags.map(changeNames.etcdFlag)
    : [...etcd.keys()].map(changeNames.etcd);
}

/** The containerd of the pods has the variables with which it was started. */
async function waitingVariables(
  node: Reader,
  { variables }: BootSettings,
  processes: readonly NodeProcess[],
): Promise<readonly string[]> {
  const command = "/bin/containerd --address /run/containerd/containerd.sock";
  const pid = processes.find(({ args }) => args.startsWith(command))?.pid;
  const environment = pid === undefined ? undefined : await node.read(`/proc/${pid}/environ`);
  if (environment === undefined) return [];
  const isCompared = (name: string): boolean => variables.has(name) || /_proxy$/i.test(name);
  const entries = valuesIn(environment.split("\0"), isCompared);
  // Talos passes each variable twice: from the machine config, and from its own environment.
  const running = new Map([...entries].map(([name, values]) => [name, values.slice(0, 1)]));
  return differingKeys(variables, running).map(changeNames.variable);
}

const waitingModules = async (
  node: Reader,
  { ambiguousModules }: BootSettings,
): Promise<readonly string[]> =>
  (await node.list("runtime", "KernelModuleSpecs.runtime"))
    .filter(hasChanged)
    .map((module) => textAt(module, "id"))
    .filter((name) => !ambiguousModules.includes(name))
    .map(changeNames.module);

async function waitingSettings(node: Reader, settings: BootSettings): Promise<readonly string[]> {
  const processes = await node.processes();
  const waiting = await Promise.all([
    waitingFiles(node, settings),
    waitingOfEtcd(node, settings, processes),
    waitingVariables(node, settings, processes),
    waitingModules(node, settings),
  ]);
  return waiting.flat();
}

/** It needs the role `os:admin`. @returns the cause if the node does not tell */
export async function readBootState(
  target: TalosTarget,
  credentials: ClientCredentials,
): Promise<BootState | { readonly cause: string }> {
  const node = readerOf(target, credentials);
  try {
    const configs = await node.list("config", "MachineConfigs.config");
    const config = configs.find(({ id }) => id === "v1alpha1");
    if (textAt(config, "text") === "") return { cause: "it reports no machine config" };
    const documents = parseAllDocuments(textAt(config, "text"));
    const settings = bootSettingsOf(documents.map((document) => document.toJS() as Json));
    const [waiting, failing, memory, processors] = await Promise.all([
      hasChanged(config) ? waitingSettings(node, settings) : [],
      failingFiles(node, settings),
      node.list("hardware", "MemoryModules.hardware"),
      node.list("hardware", "Processors.hardware"),
    ]);
    return {
      waiting,
      failingFiles: failing,
      etcdFlags: [...settings.etcdFlags.keys()],
      memoryMiB: sum(memory.map((module) => numberAt(module, "sizeMiB"))),
      cores: sum(processors.map((processor) => numberAt(processor, "coreCount"))),
    };
  } catch (error) {
    return { cause: messageOf(error) };
  }
}
