import type { PulumiCli } from "../../../config/pulumi/cli";
import type { OwnerKeys } from "./authentication";
import type { Destinations } from "./destinations";

export interface RestoreRequest {
  readonly stack: string;
  /** Restores the newest backup from this time or earlier. */
  readonly at: Date;
  /** age identities. One that belongs to a recipient of the backup is enough. */
  readonly identities: readonly string[];
  readonly keys: OwnerKeys;
  /** Overwrite a stack that has other resources. */
  readonly replaces: boolean;
  /** Drop pending operations, which an import cannot restore. */
  readonly forgetsPending: boolean;
}

export interface RestoreContext {
  readonly pulumi: PulumiCli;
  readonly sources: Destinations;
  /** Asks whether to restore a backup that is not authenticated. Without it, only a stack without a bucket does so. */
  readonly confirm?: ((question: string) => Promise<boolean>) | undefined;
  readonly directory: string;
  readonly log: (line: string) => void;
}
