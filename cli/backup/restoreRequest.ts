import type { PulumiCli } from "../../config/pulumi/cli";
import type { BackupStore } from "./remote";

export interface RestoreRequest {
  readonly stack: string;
  /** Restores the newest backup from this time or earlier. */
  readonly at: Date;
  /** age identities. One that belongs to a recipient of the backup is enough. */
  readonly identities: readonly string[];
  /** Overwrite a stack that has other resources. */
  readonly replaces: boolean;
  /** Drop pending operations, which an import cannot restore. */
  readonly forgetsPending: boolean;
}

export interface RestoreContext {
  readonly pulumi: PulumiCli;
  readonly remote: BackupStore;
  readonly directory: string;
  readonly log: (line: string) => void;
}
