import type { ComposeFile } from "./composeFile";
import type { Pod } from "./pods";
import type { ImageFacts } from "./registry";
import type { Secrets } from "./secrets";
import type { Service } from "./service";

/** What the translation of one application works with. */
export interface Draft {
  readonly compose: ComposeFile;
  readonly pod: Pod;
  readonly pods: readonly Pod[];
  readonly secrets: Secrets;
  readonly images: ReadonlyMap<string, ImageFacts>;
  /**
   * Reports what the entry lacks.
   *
   * @param key of the service; empty for the service as a whole
   * @param reason with the fix, and without a value that may be a password
   */
  note(service: Service, key: string, reason: string): void;
}
