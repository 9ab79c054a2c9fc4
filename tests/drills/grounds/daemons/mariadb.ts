import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { runCommands, type Variables } from "../../harness/runbooks/runCommands";
import { run, waitFor } from "./command";
import { Daemon, type Host } from "./segment";
import { type Connection, sql } from "./sql";

/** The data directory of a new server, which takes seconds to create. */
const template = "/run/mariadb-template";

export interface MariaDbOptions {
  readonly rootPassword: string;
  /** Configuration files by name, which is also their order. */
  readonly configuration: Readonly<Record<string, string>>;
}

/** A real MariaDB server in a network namespace, with all files below one directory. */
export class MariaDbServer {
  private daemon: Daemon | undefined;
  public readonly socket: string;
  public readonly dataDirectory: string;
  private readonly errorLog: string;

  public constructor(
    public readonly host: Host,
    private readonly directory: string,
    private readonly options: MariaDbOptions,
  ) {
    this.socket = path.join(directory, "socket");
    this.dataDirectory = path.join(directory, "data");
    this.errorLog = path.join(directory, "error.log");
    const configuration = path.join(directory, "conf.d");
    mkdirSync(configuration, { recursive: true });
    const ownOptions = [
      "[mariadb]",
      "user=root",
      `datadir=${this.dataDirectory}`,
      `socket=${this.socket}`,
      `pid-file=${directory}/pid`,
      `log-error=${this.errorLog}`,
      // Otherwise, each state transfer leaves logs in /tmp.
      "[sst]",
      "sst-log-archive=0",
      "",
    ];
    const files = { ...options.configuration, "9-drill.cnf": ownOptions.join("\n") };
    for (const [name, text] of Object.entries(files)) {
      writeFileSync(path.join(configuration, name), text);
    }
    writeFileSync(path.join(directory, "my.cnf"), `!includedir ${configuration}\n`);
  }

  /** As root, over the socket. */
  public get connection(): Connection {
    return { socket: this.socket, user: "root", password: this.options.rootPassword };
  }

  public get isRunning(): boolean {
    return this.daemon?.isRunning ?? false;
  }

  /** Gives the server an empty database. */
  public async format(): Promise<void> {
    if (!existsSync(template)) {
      await run("mariadb-install-db", [
        "--no-defaults",
        `--datadir=${template}`,
        // A server that starts deletes the temporary tables in /tmp, also those of another drill.
        "--tmpdir=/run",
        "--user=root",
        "--skip-test-db",
        "--auth-root-authentication-method=normal",
      ]);
    }
    this.copyDisk(template);
  }

  /** Gives the server the database of another one, which must be stopped. */
  public cloneDisk(other: MariaDbServer): void {
    this.copyDisk(other.dataDirectory);
  }

  private copyDisk(from: string): void {
    rmSync(this.dataDirectory, { recursive: true, force: true });
    cpSync(from, this.dataDirectory, { recursive: true });
  }

  private variables(more: Variables): Variables {
    return { MEMBER: this.directory, MYSQL_PWD: this.options.rootPassword, ...more };
  }

  /** Starts the server with a command of a runbook, without waiting until it is ready. */
  public start(commands: string, more: Variables = {}): void {
    const command = ["sh", "-eu", "-c", commands];
    const log = path.join(this.directory, "output.log");
    this.daemon = Daemon.start(this.host, command, log, this.variables(more));
  }

  /** Runs a command of a runbook beside the server. */
  public run(commands: string, more: Variables = {}): Promise<string> {
    return runCommands(commands, this.variables(more), this.host.name);
  }

  /** Waits until a new server is ready, and sets its root password. */
  public async takePassword(): Promise<void> {
    const statement = `ALTER USER root@localhost IDENTIFIED BY '${this.options.rootPassword}'`;
    await waitFor(
      async () => {
        await sql({ ...this.connection, password: "" }, statement);
        return true;
      },
      () => `${this.host.name}: MariaDB does not start\n${this.logTail()}`,
    );
  }

  /** Runs statements as root. */
  public query(statements: string): Promise<readonly (readonly string[])[]> {
    return sql(this.connection, statements);
  }

  /** Ends the server as a power failure does. */
  public kill(): Promise<void> {
    return this.daemon?.end("SIGKILL") ?? Promise.resolve();
  }

  public stop(): Promise<void> {
    return this.daemon?.end("SIGTERM") ?? Promise.resolve();
  }

  /** Stops the process: connections stay open, and get no answer. */
  public freeze(): void {
    this.daemon?.signal("SIGSTOP");
  }

  public thaw(): void {
    this.daemon?.signal("SIGCONT");
  }

  /** The end of the server's log. */
  public logTail(): string {
    if (!existsSync(this.errorLog)) return "";
    return readFileSync(this.errorLog, "utf8").split("\n").slice(-25).join("\n");
  }
}
