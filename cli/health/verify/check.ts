import type { Settings } from "../../../config/schema";
import type { Finding } from "../checks/check";
import type { Probes } from "./probes";
import type { Sandbox } from "./sandbox";

export interface VerifyContext {
  readonly settings: Settings;
  readonly sandbox: Sandbox;
  /** The file with the credentials for the Talos API. */
  readonly talosconfig: string;
  readonly interruption: AbortSignal;
  /** Starts the pods on all nodes, once. */
  readonly probes: () => Promise<Probes>;
}

export interface Check {
  /** For the progress display. */
  readonly title: string;
  /** The reason if the stack does not have the subject. It is reported only for `--only`. */
  readonly lacking?: (settings: Settings) => Finding | undefined;
  readonly run: (context: VerifyContext) => Promise<readonly Finding[]>;
}
