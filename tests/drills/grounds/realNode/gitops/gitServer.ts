import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import type { IncomingMessage, ServerResponse } from "node:http";
import { createServer } from "node:https";
import path from "node:path";
import { buffer } from "node:stream/consumers";
import { freePorts } from "../../../../../lab/controlPlane/ports";
import { run } from "../../daemons/command";
import { programOf } from "../../daemons/prerequisites";
import { confinedId, type Stoppable, startConfined } from "../../../harness/confinedProcess";

/** The content of files by their path in a repository. */
export type Files = Readonly<Record<string, string>>;

export interface Login {
  readonly username: string;
  readonly password: string;
}

/** Without the user's configuration, which may sign commits or run hooks. */
const gitEnvironment = ["GIT_CONFIG_GLOBAL=/dev/null", "GIT_CONFIG_NOSYSTEM=1"];
const author = ["-c", "user.name=drill", "-c", "user.email=drill@example.org"];

/** A private repository on 127.0.0.1, served by `git http-backend` over HTTPS and by OpenSSH. */
export class GitServer {
  readonly #servers: Stoppable[] = [];

  private constructor(
    private readonly directory: string,
    private readonly httpsPort: number,
    private readonly sshPort: number,
  ) {}

  /** @param directory is created */
  public static async start(directory: string, login: Login): Promise<GitServer> {
    const [httpsPort = 0, sshPort = 0] = await freePorts(2);
    const server = new GitServer(directory, httpsPort, sshPort);
    mkdirSync(server.#file("cluster"), { recursive: true });
    await server.#git("init", "--initial-branch=main");
    try {
      await server.#serveHttps(login);
      await server.#serveSsh();
    } catch (error) {
      await server.stop();
      throw error;
    }
    return server;
  }

  public get httpsUrl(): string {
    return `https://127.0.0.1:${this.httpsPort}/cluster`;
  }

  public get sshUrl(): string {
    return `ssh://git@127.0.0.1:${this.sshPort}${this.#file("cluster")}`;
  }

  /** The self-signed certificate of the HTTPS server. */
  public get certificateFile(): string {
    return this.#file("tls.crt");
  }

  /**
   * Commits a tree that has exactly these files.
   *
   * @returns the revision, as Flux reports it
   */
  public async commit(files: Files): Promise<string> {
    await this.#git("rm", "-r", "--ignore-unmatch", ".");
    for (const [name, content] of Object.entries(files)) {
      const file = this.#file("cluster", name);
      mkdirSync(path.dirname(file), { recursive: true });
      writeFileSync(file, content);
    }
    await this.#git("add", ".");
    await this.#git(...author, "commit", "--allow-empty", "--message=change");
    return `main@sha1:${(await this.#git("rev-parse", "HEAD")).trim()}`;
  }

  /** Accepts only this deploy key, or none. */
  public authorize(publicKey = ""): void {
    writeFileSync(this.#file("authorized_keys"), `${publicKey}\n`);
  }

  /** The output of `ssh-keyscan` for one of the server's two keys, as many Git hosts publish only one. */
  public hostKey(): Promise<string> {
    return run("ssh-keyscan", ["-t", "ed25519", "-T", "60", "-p", `${this.sshPort}`, "127.0.0.1"]);
  }

  /** A valid key that the server does not have. */
  public async otherHostKey(): Promise<string> {
    return readFileSync(`${await this.#newKey("other", "ed25519")}.pub`, "utf8");
  }

  public async stop(): Promise<void> {
    for (const server of this.#servers) await server.stop();
  }

  #file(...names: readonly string[]): string {
    return path.join(this.directory, ...names);
  }

  #git(...args: readonly string[]): Promise<string> {
    return run("env", [...gitEnvironment, "git", "-C", this.#file("cluster"), ...args]);
  }

  async #newKey(name: string, type: string): Promise<string> {
    const file = this.#file(`${name}_${type}`);
    await run("ssh-keygen", ["-q", "-t", type, "-N", "", "-C", "", "-f", file]);
    return file;
  }

  async #serveHttps({ username, password }: Login): Promise<void> {
    const request = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=git
      -addext subjectAltName=IP:127.0.0.1 -keyout - -out`;
    const key = await run("openssl", [...request.split(/\s+/), this.certificateFile]);
    const authorization = `Basic ${Buffer.from(`${username}:${password}`).toString("base64")}`;
    const cert = readFileSync(this.certificateFile);
    const server = createServer({ key, cert }, (incoming, response) => {
      if (incoming.headers.authorization !== authorization) response.writeHead(401).end();
      else this.#answer(incoming, response).catch(() => response.destroy());
    });
    await once(server.listen(this.httpsPort, "127.0.0.1"), "listening");
    this.#servers.push({
      stop: async () => {
        server.close().closeAllConnections();
        await once(server, "close");
      },
    });
  }

  /** Runs `git http-backend`, which is a CGI program. */
  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const [pathInfo, query] = (request.url ?? "").split("?");
    const env = {
      PATH: process.env["PATH"],
      GIT_PROJECT_ROOT: this.directory,
      GIT_HTTP_EXPORT_ALL: "1",
      REQUEST_METHOD: request.method,
      PATH_INFO: pathInfo,
      QUERY_STRING: query,
      CONTENT_TYPE: request.headers["content-type"],
    };
    const backend = spawn("git", ["http-backend"], { env, stdio: ["pipe", "pipe", "ignore"] });
    request.pipe(backend.stdin).on("error", () => undefined);
    const output = await buffer(backend.stdout);
    const end = output.indexOf("\r\n\r\n");
    const head = output.toString("utf8", 0, end);
    const status = Number(/^Status: (\d+)/m.exec(head)?.[1] ?? 200);
    const type = /^Content-Type: (.*)/m.exec(head)?.[1] ?? "text/plain";
    response.writeHead(status, { "content-type": type }).end(output.subarray(end + 4));
  }

  async #serveSsh(): Promise<void> {
    this.authorize();
    const account = `git:*:${confinedId}:${confinedId}::${this.directory}:/usr/bin/git-shell\n`;
    writeFileSync(this.#file("passwd"), account);
    const options = [
      `ListenAddress 127.0.0.1:${this.sshPort}`,
      `HostKey "${await this.#newKey("host", "ecdsa")}"`,
      `HostKey "${await this.#newKey("host", "ed25519")}"`,
      "AuthorizedKeysFile authorized_keys",
      "AuthenticationMethods publickey",
      "DisableForwarding yes",
      "PidFile none",
      // The directory can be below /tmp, which every user can write to.
      "StrictModes no",
    ];
    writeFileSync(this.#file("sshd_config"), `${options.join("\n")}\n`);
    const command = [programOf("sshd"), "-D", "-e", "-f", this.#file("sshd_config")];
    const mounts = { "/etc/passwd": this.#file("passwd") };
    this.#servers.push(startConfined(command, { mounts, logFile: this.#file("sshd.log") }));
  }
}
