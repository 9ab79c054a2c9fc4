import type { ControlPlane, StatusClients } from "./clusterStatus";

export interface GateSettings {
  /** Longest wait before the gate fails. */
  readonly timeoutSeconds: number;
  /** Pause between two status queries. */
  readonly pollSeconds: number;
  /**
   * How long the control planes must stay ready after a change. A node that applies its
   * configuration by a reboot still responds for some seconds before it goes down.
   */
  readonly settleSeconds: number;
}

/**
 * The step that the gate guards; it decides which control planes must be ready:
 *
 * - `bootstrap`: the changed one only.
 * - `before-join`, `after-join`: all etcd members and all earlier control planes of the stack file.
 * - `before-change`: all etcd members but the changed one, which may be broken and under repair.
 * - `after-change`: all etcd members and the changed one.
 */
export type GatePhase =
  "bootstrap" | "before-join" | "after-join" | "before-change" | "after-change";

export interface GateRequest extends GateSettings {
  /**
   * All control planes of the stack file in the order in which they join. Called before each query,
   * because an address can become known during the wait.
   */
  readonly controlPlanes: () => readonly ControlPlane[];
  /** Name of the control plane that changes. */
  readonly nodeName: string;
  readonly phase: GatePhase;
  /** Whether the control planes must stay ready for `settleSeconds`. */
  readonly mustStayReady: boolean;
  readonly clients: StatusClients;
  /** Returns the command that updates one control plane alone. */
  readonly updateCommand: (name: string) => string;
  /** The command to repeat after a failure; default: `hybrid up`. */
  readonly command?: string;
  /** Ends the wait. */
  readonly signal?: AbortSignal;
  /** Prints a line about the progress. */
  readonly log: (line: string) => void;
}
