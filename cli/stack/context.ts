import type { StandingFinding } from "./findings";
import type { PulumiCli } from "../../base/pulumi/cli";
import type { Settings } from "../../config/sections/settings";
import type { Needs } from "../base/command/definition";
import type { Machine, RunProgram } from "../base/machine";
import type { Progress } from "../base/terminal/progress";
import type { Terminal } from "../base/terminal/terminal";
import type { Wait } from "../base/wait";
import type { BucketClient } from "./bucket/bucket";
import type { Cluster } from "./cluster/cluster";
import type { Administrator } from "./cluster/openAdministrator";
import type { StackState } from "./state/stackState";
import type { Hetzner } from "./vendors/hetzner";
import type { Proxmox } from "./vendors/proxmox";

/**
 * The stack that a command is handed. Each part is read when it is first used, and then remembered.
 * A function narrows it with `Pick`, and builds no client of its own.
 */
export interface StackContext {
  /** Directory of Pulumi.yaml, and the working directory. For a command without a project, where the user typed it. */
  readonly directory: string;
  /** From `--stack`, or else the selected or the only stack. Empty without `stack` in the definition. */
  readonly stack: string;
  /** Aborted by Ctrl-C. The process ends when the command has ended. */
  readonly interruption: AbortSignal;
  /** The start of the command. */
  readonly now: Date;
  /** The validated stack file. A copy by `...` reads it, and `extended` does not. @throws ConfigError */
  readonly settings: Settings;
  /** Those of the checks, which stop only a deployment. None if the stack file is invalid. */
  readonly findings: readonly StandingFinding[];
  /** Decrypted secrets of the stack by key, without namespace. @throws UnavailableError */
  readonly secrets: () => Promise<Readonly<Record<string, string>>>;
  readonly state: StackState;
  /** Through the owner's kubeconfig, without the state or the passphrase. */
  readonly cluster: Cluster;
  /** The cluster and its nodes by the state, until that changes. @throws Error if the stack is not deployed */
  readonly administrator: () => Promise<Administrator>;
  /** Adds a clean-up to the end of the command. */
  readonly atEnd: (cleanUp: () => void) => void;
  /** Pulumi for this stack. Its methods throw UnavailableError. */
  readonly pulumi: PulumiCli;
  /** The three clients follow other secrets, settings or `run` that `extended` gives, but not a copy by `...`. */
  readonly bucket: BucketClient;
  readonly hetzner: Hetzner;
  readonly proxmox: Proxmox;
  /** Asks the Talos API of an existing machine. */
  readonly readHardware: Machine["readHardware"];
  /** Asks the Talos API of a node what waits for its next boot. */
  readonly readBootState: Machine["readBootState"];
  readonly mayAskDiscovery: Machine["mayAskDiscovery"];
  readonly mayProbeProxmox: Machine["mayProbeProxmox"];
  readonly keyMaker: Machine["keyMaker"];
  readonly terminal: Terminal;
  /** On standard output, or with `--json` on standard error. */
  readonly progress: Progress;
  readonly wait: Wait;
  readonly run: RunProgram;
  /** Gets tools and the passphrase that only some runs of the command need. */
  readonly prepare: (needs: Needs) => Promise<void>;
  /** A context that remembers nothing: for another stack or project, or after an edit of the stack file. */
  readonly open: (place?: Partial<Pick<StackContext, "directory" | "stack">>) => StackContext;
}

/** A context with further or other members. It reads no part. */
export const extended = <Context extends object, More extends object>(
  context: Context,
  more: More,
): Omit<Context, keyof More> & More =>
  Object.defineProperties(
    {},
    { ...Object.getOwnPropertyDescriptors(context), ...Object.getOwnPropertyDescriptors(more) },
  ) as Omit<Context, keyof More> & More;
