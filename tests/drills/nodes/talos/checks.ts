import path from "node:path";
import { textAt } from "../../../../base/json";
import { run, seconds } from "../../grounds/daemons/command";
import { readyTimeoutSeconds } from "../../grounds/daemons/timeouts";
import type { DrillContext, Interruptible } from "../../harness/drill";
import { network, tapDevice } from "../../grounds/qemu/router";
import type { TalosNode } from "./node";

export const nodesDirectory = "/run/nodes";

export type Context = DrillContext<Interruptible>;

/** `partition` and `filesystem` are UUIDs. */
export interface Volume {
  readonly partition: string;
  readonly filesystem: string;
  readonly sizeMiB: number;
  readonly encryption: string;
}

/** Asks seldom, because each TLS handshake slows the emulated node down. */
export const eventually = (
  context: Context,
  what: string,
  expected: unknown,
  look: () => Promise<unknown>,
): Promise<void> =>
  context.eventually(what, expected, () => seconds(3).then(look), readyTimeoutSeconds);

export async function checkIsolation(context: Context): Promise<void> {
  const routes = await run("ip", ["route"]);
  context.check("the LAN is the only route", routes.match(/^\S+ \S+ \S+/gm), [
    `${network}.0/24 dev ${tapDevice}`,
  ]);
}

/** Prints the size of a volume. */
export async function volumeOf(context: Context, node: TalosNode, id: string): Promise<Volume> {
  const status = await node.get("volumestatus", id);
  const content = await node.get(
    "discoveredvolume",
    path.basename(textAt(status, "mountLocation")),
  );
  const sizeMiB = Number(status["size"]) / 2 ** 20;
  const encryption = textAt(status, "encryptionProvider") || "none";
  context.measure(id, `${(sizeMiB / 1_024).toFixed(2)} GiB, encryption: ${encryption}`);
  return {
    partition: textAt(status, "partitionUUID"),
    filesystem: textAt(content, "uuid"),
    sizeMiB,
    encryption,
  };
}
