import type { ProxmoxCluster } from "../../proxmox/cluster";
import { proxmoxError, taskFailedCode } from "../../proxmox/home";
import type { Collection } from "../../store";
import { VendorError } from "../../vendorError";
import type { Routes } from "../request";

export type Texts = Readonly<Record<string, string>>;

export interface Call {
  readonly cluster: ProxmoxCluster;
  /** The parameters of the query and of the form. */
  readonly sent: Texts;
}

/** The parts of a property string: `a,b=c` gives `{ file: "a", b: "c" }`. */
export const partsOf = (text: string): Texts =>
  Object.fromEntries(
    text
      .split(",")
      .filter(Boolean)
      .map((part) => {
        const [, key = "file", value = ""] = /^(?:([\w-]+)=)?(.*)$/.exec(part) ?? [];
        return [key, value];
      }),
  );

export const propertyString = (parts: Texts): string =>
  Object.entries(parts)
    .map(([key, value]) => (key === "file" ? value : `${key}=${value}`))
    .join(",");

/** @throws VendorError with this reason, which clients search for certain words */
export function existing<T>(object: T | undefined, reason: string): T {
  if (object === undefined) throw proxmoxError(500, reason);
  return object;
}

const exitStatuses = ({ store }: ProxmoxCluster): Collection<string> =>
  store.collection("proxmox task");

/** Runs a task to its end. @returns its id, also if it has failed */
export function task(
  cluster: ProxmoxCluster,
  host: string,
  type: string,
  work: () => unknown,
): string {
  const number = cluster.store.next("proxmox task").toString(16).toUpperCase().padStart(8, "0");
  const upid = `UPID:${host}:${number}:${number}:${number}:${type}::${cluster.caller.account}:`;
  try {
    work();
    exitStatuses(cluster).put(upid, "OK");
  } catch (error) {
    if (!(error instanceof VendorError) || error.code !== taskFailedCode) throw error;
    exitStatuses(cluster).put(upid, error.message.replace(/^task .* with exit code: /, ""));
  }
  return upid;
}

const exitStatus = ({ cluster }: Call, upid: string): string =>
  existing(exitStatuses(cluster).get(upid), "no such task");

export const taskRoutes: Routes<Call> = {
  "GET nodes/*/tasks/*/status": (call, _host, upid) => ({
    upid,
    status: "stopped",
    exitstatus: exitStatus(call, upid),
  }),
  "DELETE nodes/*/tasks/*": (call, _host, upid) => {
    exitStatus(call, upid);
  },
  "GET nodes/*/tasks/*/log": (call, _host, upid) => {
    const status = exitStatus(call, upid);
    return [{ n: 1, t: status === "OK" ? "TASK OK" : `TASK ERROR: ${status}` }];
  },
};
