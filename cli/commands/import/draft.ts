import type { ComposeFile } from "./composeFile";
import type { Pod } from "./pods";
import type { ImageFacts } from "./registry";
import type { Secrets } from "./secrets";
import type { Service } from "./service";

/** What the translation of one application works with. */
export interface AppDraft {
  readonly compose: ComposeFile;
  readonly pod: Pod;
  readonly pods: readonly Pod[];
  /** The reason for each service without an entry, by its name. */
  readonly omitted: ReadonlyMap<string, string>;
  readonly site: string;
  readonly secrets: Secrets;
  /** The content of an entry of the file's `secrets`, if the old values are stored. */
  readonly secretFiles: ReadonlyMap<string, string>;
  readonly images: ReadonlyMap<string, ImageFacts>;
  /**
   * Reports what the entry lacks.
   *
   * @param key of the service; empty for the service as a whole
   * @param reason with the fix, and without a value that may be a password
   */
  note(service: Service, key: string, reason: string): void;
}
