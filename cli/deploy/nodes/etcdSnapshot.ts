import { mkdirSync } from "node:fs";
import path from "node:path";
import type { NodeContext } from "./context";
import { talosctl } from "./programs";

const directory = "etcd-snapshots";

/** Saves an etcd snapshot from a control plane that is ready, and returns its file. */
export async function saveEtcdSnapshot(context: NodeContext): Promise<string> {
  const time = new Date().toISOString().replaceAll(/[-:]|\.\d+/g, "");
  const file = path.join(directory, `${context.stack}-${time}.snapshot`);
  context.progress.say(`saving an etcd snapshot to ${file} …`);
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  const address = new URL(await context.cluster.server()).hostname;
  await talosctl(context, { address }, ["etcd", "snapshot", file]);
  return file;
}
