import path from "node:path";
import { stripVTControlCharacters } from "node:util";
import { run } from "../processes";

/** Helm or kubectl has refused its input, or has not answered. The message is one line. */
export class RenderError extends Error {}

export class RenderTimeout extends RenderError {}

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
  /** Collects the hosts whose download has timed out. They get no further request. */
  readonly silentHosts?: Map<string, RenderTimeout>;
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

const longestReason = 1_000;

function reasonIn(stderr: string): string {
  const error = stripVTControlCharacters(stderr.split(/^error: /im).at(-1) ?? "");
  const lines = error.split("\n").filter((line) => line !== "" && !line.startsWith("Use --debug"));
  return lines
    .join(" ")
    .replaceAll(/[\p{Cc}\p{Cf}]/gu, " ")
    .slice(0, longestReason)
    .trim();
}

/**
 * @returns the standard output
 * @throws RenderError or MissingProgramError
 */
export async function runRenderer(
  program: "helm" | "kubectl",
  args: readonly string[],
  options: RenderOptions,
  { input = "", variables }: { input?: string; variables?: NodeJS.ProcessEnv } = {},
): Promise<string> {
  const { directory, scratch, timeoutSeconds, isAsProvider, signal } = options;
  const env = { ...(isAsProvider ? process.env : isolatedEnvironment(scratch)), ...variables };
  const { code, stdout, stderr, isTimedOut } = await (options.run ?? run)(program, args, {
    cwd: directory,
    env,
    input,
    timeoutSeconds,
    ...(signal && { signal }),
  });
  if (code === 0) return stdout;
  if (isTimedOut) throw new RenderTimeout(`no response within ${timeoutSeconds} s`);
  throw new RenderError(reasonIn(stderr) || `exit code ${code}`);
}
