import { readFileSync } from "node:fs";
import path from "node:path";
import type { ForwarderStatus } from "../controlPlane/forwarders";
import { isAlive, type ProcessIdentity } from "./processIdentity";

/** What the supervisor of a lab writes to `status.json`. */
export interface LabStatus {
  readonly supervisor: ProcessIdentity;
  /**
   * `idle`: no cluster is bootstrapped. `noQuorum`: etcd has lost its majority, the API is stopped. `failed`: the
   * control plane did not start, or the store is broken. A locked store is only listed in `problems`.
   */
  readonly phase: "idle" | "starting" | "ready" | "noQuorum" | "failed";
  readonly timingProfile: string;
  readonly timing: Readonly<Record<string, number>>;
  readonly processes: readonly { readonly name: string; readonly pid?: number }[];
  /** Leads to the API server itself, without a forwarder. */
  readonly adminKubeconfig?: string;
  /** Of the admission configuration with which the API server has started. */
  readonly admissionDigest?: string;
  readonly forwarders: readonly ForwarderStatus[];
  readonly nodes: { readonly known: number; readonly alive: number };
  readonly problems: readonly string[];
}

export const statusFile = (directory: string): string => path.join(directory, "status.json");

/** The status of a lab; undefined if no supervisor runs. */
export function readStatus(directory: string): LabStatus | undefined {
  let text: string;
  try {
    text = readFileSync(statusFile(directory), "utf8");
  } catch {
    return undefined;
  }
  const status = JSON.parse(text) as LabStatus;
  return isAlive(status.supervisor) ? status : undefined;
}
