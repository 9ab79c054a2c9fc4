import path from "node:path";
import { stripVTControlCharacters } from "node:util";
import type { run } from "../processes";
import { spellingsOf } from "./credentials";
import { RenderError, RenderFailure } from "./errors";
import { runInstalled } from "./installer";
import { limits, mebibyte } from "./limits";

export interface RenderOptions {
  /** Relative paths start here. */
  readonly directory: string;
  /** An empty folder for downloads. The caller deletes it. */
  readonly scratch: string;
  /** For each start of a program. */
  readonly timeoutSeconds: number;
  /**
   * Uses the repositories and logins of the user's Helm, and no cache, as Pulumi's provider does. By default, the
   * programs get none of the user's settings, plugins, logins or clusters.
   */
  readonly isAsProvider?: boolean;
  readonly run?: typeof run;
  readonly signal?: AbortSignal;
}

const networkVariable = /^(PATH|SSL_CERT_(FILE|DIR)|(HTTPS?|NO)_PROXY)$/i;

function isolatedEnvironment(scratch: string): NodeJS.ProcessEnv {
  const kept = Object.entries(process.env).filter(([name]) => networkVariable.test(name));
  return {
    ...Object.fromEntries(kept),
    HOME: scratch,
    TMPDIR: scratch,
    KUBECONFIG: path.join(scratch, "no-cluster"),
  };
}

/** Without the values, and in one line. */
function reasonIn(stderr: string, hidden: readonly string[]): string {
  let error = stripVTControlCharacters(stderr.split(/^error: /im).at(-1) ?? "");
  for (const text of hidden.toSorted((first, second) => second.length - first.length))
    error = error.replaceAll(text, "[secret]");
  const lines = error.split("\n").filter((line) => line !== "" && !line.startsWith("Use --debug"));
  return lines
    .join(" ")
    .replaceAll(/[\p{Cc}\p{Cf}]/gu, " ")
    .trim();
}

interface Invocation {
  readonly input?: string;
  readonly variables?: NodeJS.ProcessEnv;
  /** The credentials that an error could quote. */
  readonly credentials?: () => readonly string[];
}

/** A shorter value would also match inside of the error's own words. */
const isLongEnough = ({ length }: string): boolean => length >= 4;

/**
 * @returns the standard output
 * @throws RenderError or MissingProgramError
 */
export async function runRenderer(
  program: "helm" | "kubectl",
  args: readonly string[],
  options: RenderOptions,
  { input = "", variables, credentials }: Invocation = {},
): Promise<string> {
  const { directory, scratch, timeoutSeconds, isAsProvider, signal } = options;
  const env = { ...(isAsProvider ? process.env : isolatedEnvironment(scratch)), ...variables };
  const overflow = new AbortController();
  let outputLength = 0;
  const { code, stdout, stderr, isTimedOut } = await (options.run ?? runInstalled)(program, args, {
    cwd: directory,
    env,
    input,
    timeoutSeconds,
    signal: AbortSignal.any([overflow.signal, ...(signal ? [signal] : [])]),
    onOutput: (text) => {
      outputLength += text.length;
      if (outputLength > limits.fileMiB * mebibyte) overflow.abort();
    },
  });
  if (overflow.signal.aborted) {
    const problem = `${program} prints more than ${limits.fileMiB} MiB`;
    throw new RenderFailure(problem, "make its objects smaller");
  }
  if (code === 0) return stdout;
  if (isTimedOut) {
    const problem = `${program} has not ended within ${timeoutSeconds} s`;
    throw new RenderFailure(problem, "look for a template that loops, or repeat the preview");
  }
  if (code > 128) {
    const problem = `${program} was ended by the signal ${code - 128}`;
    throw new RenderFailure(problem, "free some memory, and repeat the preview");
  }
  const hidden = (credentials?.() ?? [])
    .filter(isLongEnough)
    .flatMap(spellingsOf)
    .filter(isLongEnough);
  throw new RenderError(reasonIn(stderr, hidden) || `exit code ${code}`);
}
