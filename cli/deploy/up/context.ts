import type { Settings } from "../../../config/schema";
import type { Progress } from "../../base/terminal/progress";

/** What the steps of one `hybrid up` share. */
export interface UpContext {
  /** Directory of Pulumi.yaml, and the working directory. */
  readonly directory: string;
  readonly stack: string;
  readonly settings: Settings;
  readonly progress: Progress;
  readonly interruption: AbortSignal;
  /** Receives the output of Pulumi and of the uploader. */
  readonly logFile: string;
  /** Whether a person answers: on a terminal, and without `--yes`. */
  readonly canAsk?: boolean;
  /** Whether the plan compares the Kubernetes objects with the cluster, and not only with the state. */
  readonly refreshes?: boolean;
  /** The applications that get a new version without a backup. */
  readonly skipsBackupOf?: readonly string[];
  /** @throws Error unless the owner agrees */
  readonly requireConsent: (question: string) => Promise<void>;
}

export const indented = (text: string): string => text.replaceAll(/^(?=.)/gm, "  ");
