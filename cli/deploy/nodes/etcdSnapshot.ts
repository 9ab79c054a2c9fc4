import { mkdirSync } from "node:fs";
import path from "node:path";
import { talosctl } from "./programs";
import type { Stack } from "../../stack/cluster/administrator";

const directory = "etcd-snapshots";

/** Saves an etcd snapshot from a control plane that is ready, and returns its file. */
export async function saveEtcdSnapshot(stack: Stack): Promise<string> {
  const time = new Date().toISOString().replaceAll(/[-:]|\.\d+/g, "");
  const file = path.join(directory, `${stack.name}-${time}.snapshot`);
  stack.log(`saving an etcd snapshot to ${file} …`);
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  const address = new URL((await stack.api.readyConnection()).server).hostname;
  await talosctl(stack, { address }, ["etcd", "snapshot", file]);
  return file;
}
