import { attempt, inside } from "./command";
import { requestTimeoutSeconds } from "./timeouts";

/** Address and account of a MariaDB connection. */
export interface Connection {
  readonly host?: string;
  readonly port?: number;
  readonly socket?: string;
  readonly user: string;
  readonly password: string;
  readonly database?: string;
  /** Network namespace of the client; that of the drill by default. */
  readonly from?: string;
}

/** The server rejected a statement, or did not answer. */
export class SqlError extends Error {
  public constructor(
    message: string,
    /** The server's error number, or 0 without an answer. */
    public readonly code: number,
  ) {
    super(message);
  }
}

/** The error that the client printed: `ERROR 1047 (08S01) at line 1: …`. */
const errorOf = (stderr: string): SqlError => {
  const code = Number(/ERROR (\d+)/.exec(stderr)?.[1] ?? 0);
  return new SqlError(stderr.trim() || "the server did not answer in time", code);
};

/** The client's command and environment. The password is only in the environment. */
function client(connection: Connection) {
  const { host, port = 3306, socket, user, password, database, from } = connection;
  const [command, args] = from === undefined ? ["mariadb", []] : inside(from, "mariadb");
  const options = [
    "--no-defaults",
    "--batch",
    "--raw",
    "--skip-column-names",
    "--unbuffered",
    "--skip-reconnect",
    "--connect-timeout=30",
    `--user=${user}`,
    ...(socket === undefined ? [`--host=${host ?? ""}`, `--port=${port}`] : [`--socket=${socket}`]),
    ...(database === undefined ? [] : [database]),
  ];
  return { command, args: [...args, ...options], env: { ...process.env, MYSQL_PWD: password } };
}

/**
 * Runs statements in one session.
 *
 * @returns the rows of all results
 * @throws SqlError at the first statement that fails, or after the timeout
 */
export async function sql(
  connection: Connection,
  statements: string,
  timeoutSeconds = requestTimeoutSeconds,
): Promise<readonly (readonly string[])[]> {
  const { command, args, env } = client(connection);
  const { code, stdout, stderr } = await attempt(command, args, statements, {
    env,
    timeoutSeconds,
  });
  if (code !== 0) throw errorOf(stderr);
  const lines = stdout.split("\n").slice(0, -1);
  return lines.map((line) => line.split("\t"));
}
