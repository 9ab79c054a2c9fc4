import type { Settings } from "../../../config/sections/settings";
import { allNodes } from "../../../config/model/nodes/allNodes";
import type { StackContext } from "../../stack/context";
import type { Finding } from "../checks/check";
import type { Probes } from "./probes";
import type { Sandbox } from "./sandbox";

export interface VerifyContext extends Pick<StackContext, "settings" | "interruption"> {
  readonly sandbox: Sandbox;
  /** The file with the credentials for the Talos API. */
  readonly talosconfig: string;
  /** The addresses of the nodes that Kubernetes lists; empty if it does not respond. */
  readonly joined: () => Promise<ReadonlyMap<string, string>>;
  /** Starts the pods on all nodes, once. */
  readonly probes: () => Promise<Probes>;
}

export type Lack = readonly [subject: string, reason: string];

export const lackingPeers = (settings: Settings): Lack | undefined =>
  allNodes(settings).length > 1 ? undefined : ["nodes", "the stack has one node"];

export interface ClusterCheck {
  /** For the progress display. */
  readonly title: string;
  /** The reason if the stack does not have the subject. It is reported only for `--only`. */
  readonly lacking?: (settings: Settings) => Lack | undefined;
  readonly run: (context: VerifyContext) => Promise<readonly Finding[]>;
}
