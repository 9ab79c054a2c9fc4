import { spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import * as fs from "node:fs";
import path from "node:path";
import { errorBody, proxyErrors } from "../../../../components/gpuInference/proxy/errors";
import { keyDirectories } from "../../../../components/gpuInference/proxy/keyScript";
import { healthPaths } from "../../../../components/gpuInference/proxy/routes";
import { readyTimeoutSeconds } from "../../grounds/daemons/timeouts";
import type { DaemonStage } from "../../grounds/daemons/run";
import { until } from "../../grounds/daemons/command";
import { searchPath } from "../../grounds/daemons/prerequisites";
import { ask, type Call, type Headers } from "./client";
import { ModelServer, twoWords } from "./modelServer";
import type { Proxy, ProxyOptions } from "./proxies";

export const keys = {
  alice: "key-of-alice-0123456789-0123456789-abc",
  bob: "key-of-bob-0123456789-0123456789-abcde",
  carolOld: "old-key-of-carol-0123456789-0123456789",
  carolNew: "new-key-of-carol-0123456789-0123456789",
  hashed: "key-of-hashed-0123456789-0123456789-ab",
  operator: "key-of-operator-0123456789-0123456789a",
  unknown: "key-of-nobody-0123456789-0123456789-ab",
} as const;

/** Key files of clients by name. */
export const clients = {
  alice: keys.alice,
  bob: `${keys.bob}\n`,
  carol: `${keys.carolOld}\n${keys.carolNew}\n`,
  hashed: `sha256:${createHash("sha256").update(keys.hashed).digest("hex")}\n`,
  // Not valid keys.
  empty: "",
  blank: "\n\n",
  short: "short",
  broken: "sha256:abc",
};

export const bearer = (key: string): Headers => ({ Authorization: `Bearer ${key}` });

/** Writes the files of a Secret as the kubelet does: it replaces a link to a new directory. */
function mountSecret(directory: string, files: Readonly<Record<string, string>>): void {
  fs.mkdirSync(directory, { recursive: true });
  const before = fs.readdirSync(directory);
  const revision = `..${String(process.hrtime.bigint())}`;
  fs.mkdirSync(path.join(directory, revision));
  for (const [name, text] of Object.entries(files)) {
    fs.writeFileSync(path.join(directory, revision, name), text);
  }
  fs.symlinkSync(revision, path.join(directory, "..new"));
  fs.renameSync(path.join(directory, "..new"), path.join(directory, "..data"));
  for (const name of Object.keys(files)) {
    if (!before.includes(name)) fs.symlinkSync(`..data/${name}`, path.join(directory, name));
  }
  for (const name of before) {
    if (name !== "..data" && !(name in files)) {
      fs.rmSync(path.join(directory, name), { recursive: true });
    }
  }
}

/** A real proxy in front of a stub of the model server. */
export class ProxyStage implements DaemonStage {
  public readonly signal = new AbortController().signal;
  public readonly modelServer = new ModelServer();
  #directory = "";
  #stop: () => Promise<unknown> = () => Promise.resolve();

  /** Starts a proxy in place of the one that runs. */
  public async start(proxy: Proxy, options: ProxyOptions): Promise<void> {
    await this.#stop();
    this.modelServer.words = twoWords;
    this.#directory = fs.mkdtempSync("/run/proxy-");
    fs.chmodSync(this.#directory, 0o755);
    const below = (name: string): string => path.join(this.#directory, name);
    const at = {
      configuration: below("configuration"),
      keys: below("keys"),
      state: below("state"),
    };
    for (const directory of Object.values(at)) fs.mkdirSync(directory);
    fs.chmodSync(at.state, 0o777);
    for (const [name, text] of Object.entries(proxy.files(at, options))) {
      fs.writeFileSync(path.join(at.configuration, name), text);
    }
    mountSecret(path.join(at.keys, keyDirectories.admin), { operator: keys.operator });
    this.setClients();
    // nginx opens its standard output by name, as the user that it runs as.
    const log = fs.openSync(below("log"), "a");
    fs.fchmodSync(log, 0o666);
    const user = ["--reuid", "65534", "--regid", "65534", "--clear-groups"];
    const child = spawn("setpriv", [...user, "--pdeathsig", "KILL", ...proxy.command], {
      cwd: at.configuration,
      stdio: ["ignore", log, log],
      env: { PATH: searchPath, HOME: at.state },
    });
    const exited = once(child, "exit");
    this.#stop = () => {
      child.kill();
      return exited;
    };
    const isUp = async (): Promise<boolean> => {
      if (child.exitCode !== null) throw new Error(`${proxy.name} exited:\n${this.log}`);
      const health = await ask({ path: healthPaths.alive }).catch(() => undefined);
      return health?.status === 200;
    };
    if ((await until(isUp, readyTimeoutSeconds)) === undefined) {
      throw new Error(`${proxy.name} does not answer:\n${this.log}`);
    }
  }

  /** Changes the key files of clients. The proxy is not notified. */
  public setClients(files: Readonly<Record<string, string>> = clients): void {
    mountSecret(path.join(this.#directory, "keys", keyDirectories.client), files);
  }

  /** The access log and the error log. */
  public get log(): string {
    return fs.readFileSync(path.join(this.#directory, "log"), "utf8");
  }

  /**
   * Sends a request to the proxy.
   *
   * @returns the status, then the requests that reached the model server: `200 GET /v1/models`
   * @throws Error when the proxy answers with an error that OpenAI's clients cannot parse
   */
  public async send(call: Call): Promise<string> {
    const before = this.modelServer.received.length;
    const { status, headers, text } = await ask(call);
    const received = this.modelServer.received.slice(before);
    if (status >= 400 && call.method !== "HEAD") {
      const error = proxyErrors.find((one) => one.status === status);
      const isJson = headers["content-type"] === "application/json";
      if (!isJson || error === undefined || text !== errorBody(error)) {
        throw new Error(`status ${status} with the body ${text}`);
      }
    }
    return [status, ...received.map(({ method, url }) => `${method} ${url}`)].join(" ");
  }
}
