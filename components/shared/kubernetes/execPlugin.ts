import { FixableError } from "../../../base/fixableError";
import { textAt, tryParseJson } from "../../../base/json";
import { MissingProgramError, run } from "../../../base/processes";

/** The entry `exec` of a kubeconfig's user: a program that prints credentials, such as after a login in the browser. */
export interface ExecPlugin {
  /** For messages, such as `kubeconfig: users[admin].exec`. */
  readonly place: string;
  readonly apiVersion: string;
  readonly command: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly installHint: string;
  /** Whether it may read from the terminal. */
  readonly mayInteract: boolean;
}

/** A token, or a certificate and its key in PEM. */
export interface IssuedCredentials {
  readonly token?: string;
  readonly cert?: string;
  readonly key?: string;
}

interface Issued {
  readonly credentials: IssuedCredentials;
  /** Milliseconds since the epoch; NaN if the plugin names no end. */
  readonly expiresAt: number;
}

function parseOutput({ place, command }: ExecPlugin, output: string): Issued {
  // The error of `JSON.parse` would quote the output, which can contain a token.
  const document = tryParseJson(output);
  const field = (name: string): string => textAt(document, "status", name);
  const [token, cert, key] = [
    field("token"),
    field("clientCertificateData"),
    field("clientKeyData"),
  ];
  const credentials = { ...(token && { token }), ...(cert && key && { cert, key }) };
  if (Object.keys(credentials).length === 0) {
    throw new FixableError(
      `${place}: expected an ExecCredential with a token or a certificate from ${command}, got other output`,
      "correct its command and args",
    );
  }
  return { credentials, expiresAt: Date.parse(field("expirationTimestamp")) };
}

async function runPlugin(plugin: ExecPlugin, signal: AbortSignal): Promise<Issued> {
  const { place, apiVersion, command, args, installHint } = plugin;
  const interactive = plugin.mayInteract && process.stdin.isTTY;
  const request = { apiVersion, kind: "ExecCredential", spec: { interactive } };
  const { code, stdout } = await run(command, args, {
    env: { ...process.env, ...plugin.env, KUBERNETES_EXEC_INFO: JSON.stringify(request) },
    stdio: [interactive ? "inherit" : "ignore", "pipe", "pipe"],
    // The plugin prints the address of its login page there.
    onStart: (child) => child.stderr?.pipe(process.stderr, { end: false }),
    signal,
  }).catch((error: unknown) => {
    const isMissing = error instanceof MissingProgramError;
    const fix = isMissing ? installHint || "install it" : "make it executable";
    throw new FixableError(`${place}: cannot start ${command}`, fix, { cause: error });
  });
  if (code === 0) return parseOutput(plugin, stdout);
  throw new FixableError(
    `${place}: ${command} ended with exit code ${String(code)}`,
    "see its message above, or use the administrator's kubeconfig, which 'hybrid credentials' writes",
  );
}

/** The credentials of an exec plugin. It runs at the first request, and again when they have expired. */
export class ExecCredentials {
  readonly #closed = new AbortController();
  #issued: Issued | undefined;
  /** Parallel requests share one run, and thus one login. */
  #running: Promise<Issued> | undefined;

  public constructor(private readonly plugin: ExecPlugin) {}

  public async current(): Promise<IssuedCredentials> {
    if (this.#issued === undefined || Date.now() >= this.#issued.expiresAt) {
      this.#running ??= runPlugin(this.plugin, this.#closed.signal).finally(() => {
        this.#running = undefined;
      });
      this.#issued = await this.#running;
    }
    return this.#issued.credentials;
  }

  /** After the server has rejected them. */
  public discard(): void {
    this.#issued = undefined;
  }

  /** Ends a plugin that still waits for a login. */
  public close(): void {
    this.#closed.abort();
  }
}
