import type { Consent } from "../../base/terminal/terminal";
import type { StackContext } from "../../stack/context";

/** The stack, and what the steps of one deployment share. */
export interface UpContext extends StackContext {
  /** Receives the output of Pulumi and of the uploader. */
  readonly logFile: string;
  readonly consent: Consent;
  /** Whether the plan compares the Kubernetes objects with the cluster, and not only with the state. */
  readonly refreshes?: boolean;
  /** The applications that get a new version without a backup. */
  readonly skipsBackupOf?: readonly string[];
  /** Whether the vendors are simulated, as in `hybrid lab`: placeholders are accepted, and there is no data to protect. */
  readonly isSimulated?: boolean;
  /** Whether the program takes this step for plain Pulumi, which has no option of `hybrid up`. */
  readonly isPlain?: boolean;
}

/** Whether a person answers the questions: on a terminal, and without `--yes`. */
export const canAsk = ({ terminal, consent }: Pick<UpContext, "terminal" | "consent">): boolean =>
  terminal.isInteractive && !consent.yes;

export const indented = (text: string): string => text.replaceAll(/^(?=.)/gm, "  ");
