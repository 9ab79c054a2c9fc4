import type { Finding } from "./finding";
import type { Remedy } from "./fix";
import { withoutDecrypted } from "./decrypted";

/** A problem in the stack file. */
export interface Problem {
  /** Path below the project's namespace, such as `nodes[2].serverType`. */
  readonly path: string;
  /** The expected value and the value found. */
  readonly message: string;
  /** The command or the edit that solves the problem. */
  readonly fix: string;
  /** The fix as a value. The functions of `fix.ts` return both. */
  readonly remedy: Remedy;
  /** Set if the key is absent or unknown, and not its value wrong. */
  readonly cause?: "missing" | "unknownKey";
  /** The key as the message names it. Default: `hybrid:<path>`. */
  readonly label?: string;
  /** Set if only the text of the file shows the problem. */
  readonly line?: number | undefined;
  /** The path that a misspelt key probably means. */
  readonly meantPath?: string;
  /** Set if the fix renames a key. `at` is its path in the document, if `path` does not lead to it. */
  readonly rename?: { readonly to: string; readonly at?: readonly string[] };
  /** The engine has changed the value, so its other problems are not reported. */
  readonly isMisread?: true;
  /** The setting may be intended. It is reported, and does not stop a command. */
  readonly isWarning?: true;
  /** Set if the problem stops only a deployment. Without it, the settings are invalid for every command. */
  readonly finding?: Finding;
  /** Set if a TalosNode can solve the problem. */
  readonly countsWorkers?: true;
  /** Set if a further node solves it, but no TalosNode. It completes "only a node in settings.nodes can". */
  readonly onlyListedCan?: string;
}

const maximumLength = 80;

/** Formats a value for a message: JSON without encrypted settings and the credentials of URLs, truncated if it is long. */
export function formatValue(value: unknown): string {
  // JSON.stringify returns undefined for undefined, contrary to its type.
  const json = (JSON.stringify(value) as string | undefined) ?? "nothing";
  const text = withoutDecrypted(json)
    .replaceAll(
      /(?<=https?:\/\/)[^\s"/]+(?=@)|(?<=:\/\/)[^\s"/:]*:[^\s"/]+(?=@)/gi,
      "<credentials>",
    )
    .replaceAll(/[\u00a0\u202f]/g, "<no-break space>")
    .replaceAll(/\p{Cf}/gu, "<invisible character>");
  return text.length > maximumLength ? `${text.slice(0, maximumLength)}…` : text;
}

/** The keys and indices of a path such as `registryMirrors["docker.io"][0]`. */
export const parsePath = (path: string): readonly (string | number)[] =>
  [...path.matchAll(/\[(\d+|"(?:[^"\\]|\\.)*")\]|[^.[]+/g)].map(([key, inBrackets]) =>
    inBrackets === undefined ? key : (JSON.parse(inBrackets) as string | number),
  );

export const isError = ({ isWarning }: Problem): boolean => !isWarning;
