import type { Problem } from "../problems/problem";
import type { ProgramFacts } from "./programFacts";
import type { Path, YamlText } from "./yamlText";

export type Entries = Readonly<Record<string, unknown>>;

/** The parsed text of a stack file, in which a message finds the line of a setting. */
export interface StackDocument {
  /** Values as the Pulumi engine reads them, by full key such as `hybrid:dns`. */
  readonly config: Entries;
  /** The project's values without its secrets, by short key such as `dns`. */
  readonly sections: Entries;
  /** Values that the engine reads differently from what is written, ignored keys, and unencrypted secrets. */
  readonly problems: readonly Problem[];
  /** Set if the sections come from a program. */
  readonly program?: ProgramFacts | undefined;
  readonly text: string;
  readonly yaml: YamlText;
  /** Converts the path of a setting, such as `["dns", "zones"]`, to its path in the document. */
  readonly documentPath: (path: Path) => Path;
}
