import { isDeepStrictEqual } from "node:util";
import { canCreate, fileFault } from "../../config/model/nodes/bootFiles";
import {
  type BootSettings,
  bootSettingsOf,
  type Values,
} from "../../config/model/nodes/bootSettings";
import { etcdFlags, flagObstacle } from "../../config/model/nodes/etcdFlags";
import type { Machine } from "../machine";
import { documentsOf } from "./configuration";
import type { Configurations, InstalledMachine } from "./records";

/* The files and processes of a machine. They are those of the machine config of its boot, whatever it has got since. */

export interface VersionedSpec {
  readonly version: number;
  readonly spec: object | string;
}

export interface BootedSystem {
  readonly files: ReadonlyMap<string, { readonly content: string; readonly mode: number }>;
  readonly processes: readonly { readonly pid: number; readonly args: string }[];
  /** By their type without `.talos.dev`, and by their id. */
  readonly resources: Readonly<Record<string, Readonly<Record<string, VersionedSpec>>>>;
}

const settingsIn = (text: string): BootSettings => bootSettingsOf(documentsOf(text));

/** What a boot with this machine config does not start. */
export function bootFailure(text: string, talosVersion: string): InstalledMachine["failure"] {
  const { files, etcdFlags: flags } = settingsIn(text);
  if (files.some((file) => fileFault(file, files))) return "files";
  const isRejected = (flag: string): boolean =>
    !etcdFlags.includes(flag) || flagObstacle(flag, talosVersion) !== undefined;
  return [...flags.keys()].some(isRejected) ? "etcd" : undefined;
}

const pairsOf = (values: Values): readonly string[] =>
  [...values].flatMap(([key, all]) => all.map((value) => `${key}=${value}`));

/** A resource starts with version 1, and each change raises that, also a change back. */
const versionOf = (values: readonly unknown[]): number =>
  values.filter((value, index) => index === 0 || !isDeepStrictEqual(value, values[index - 1]))
    .length;

const containerdPid = 900;

function filesOf({ files, variables }: BootSettings): BootedSystem["files"] {
  const written = new Map<string, { content: string; mode: number }>();
  for (const { path, op, content, permissions: mode } of files) {
    const former = op === "append" ? `${written.get(path)?.content ?? "# Talos"}\n` : "";
    written.set(path, { content: former + content, mode });
  }
  const mounts = [
    "1 0 7:0 / / ro - squashfs /dev/loop0 ro",
    "2 1 8:6 / /var rw - xfs /dev/sda6 rw",
    ...[...written.keys()]
      .filter((path) => !canCreate(path))
      .map((path) => `3 1 8:6 ${path} ${path} rw - xfs /dev/sda6 rw`),
  ];
  // Talos adds its own environment, which has the variables too.
  const environment = [...pairsOf(variables), "XDG_RUNTIME_DIR=/run", ...pairsOf(variables)];
  return written
    .set("/proc/1/mountinfo", { content: `${mounts.join("\n")}\n`, mode: 0o444 })
    .set(`/proc/${containerdPid}/environ`, { content: `${environment.join("\0")}\0`, mode: 0o400 });
}

/** QEMU gives a VM one module for each 16 GiB. */
function firmwareOf({ memoryMiB, cpuCount }: Machine): BootedSystem["resources"] {
  const moduleMiB = 16_384;
  const modules = Array.from({ length: Math.ceil(memoryMiB / moduleMiB) }, (_, index) => {
    const sizeMiB = Math.min(moduleMiB, memoryMiB - index * moduleMiB);
    return [`DIMM-${index}`, { version: 1, spec: { sizeMiB } }] as const;
  });
  const processor = { productName: "Simulated processor", coreCount: cpuCount };
  return {
    "MemoryModules.hardware": Object.fromEntries(modules),
    "Processors.hardware": { "CPU-0": { version: 1, spec: processor } },
  };
}

export function bootedSystem(
  machine: Machine,
  record: InstalledMachine,
  { running, earlier = [] }: Configurations,
): BootedSystem {
  const current = settingsIn(running);
  const history = [...earlier.map(settingsIn), current];
  const [booted = current] = history;
  const isControlPlane = record.running.role === "controlplane";
  const etcdArgs = [
    ...pairsOf(booted.etcdFlags),
    "data-dir=/var/lib/etcd",
    "key-file=/system/secrets/etcd/server.key",
  ];
  const processes = [
    {
      pid: containerdPid,
      args: "/bin/containerd --address /run/containerd/containerd.sock --config /etc/cri/containerd.toml",
    },
    ...(isControlPlane && record.failure === undefined
      ? [{ pid: 1_000, args: ["/usr/local/bin/etcd", ...etcdArgs].join(" --") }]
      : []),
  ];
  const modules = [...current.modules.keys()].map((name) => {
    const parameters = history.flatMap((settings) => [settings.modules.get(name) ?? []]);
    const loadedAt = history.findIndex((settings) => settings.modules.has(name));
    const rewrites = Number(current.ambiguousModules.includes(name));
    const version = versionOf(parameters.slice(loadedAt)) + rewrites;
    return [name, { version, spec: { name } }] as const;
  });
  const etcdVersion = versionOf(history.map((settings) => [settings.etcdFlags, settings.etcd]));
  return {
    files: filesOf(record.failure === "files" ? { ...booted, files: [] } : booted),
    processes,
    resources: {
      ...firmwareOf(machine),
      "MachineConfigs.config": { v1alpha1: { version: history.length, spec: running } },
      "EtcdConfigs.etcd": isControlPlane ? { etcd: { version: etcdVersion, spec: {} } } : {},
      "KernelModuleSpecs.runtime": Object.fromEntries(modules),
    },
  };
}
