import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { createInterface } from "node:readline";
import { outputOf } from "../../../../base/processes";
import { descendants } from "../../../support/processes";
import { type Cgroup, childrenOf, createCgroups } from "./cgroups";
import { connectNode, nodeAddress } from "./network";

export const env = { PATH: "/opt/conda/bin:/usr/sbin:/usr/bin:/sbin:/bin" };

export interface Confinement {
  readonly name: string;
  readonly index: number;
  readonly nodeCount: number;
  /** Those of the drill. The node gets a child of each. */
  readonly cgroups: readonly Cgroup[];
  readonly directory: string;
  readonly rootId: number;
  /** The number of the node's users. */
  readonly idCount: number;
  /** The file that continues mounts.sh. It prints a line when the node has started. */
  readonly script: string;
  /** Connects the network namespace of a process. Default: to the drill's bridge, with routes to all pods. */
  readonly connect?: ((node: ConfinedNode, pid: number) => Promise<void>) | undefined;
}

/**
 * A node in namespaces and cgroups of its own. Its root is an unused user of the machine: as the real root, the
 * kubelet and Talos would change settings of the kernel.
 */
export class ConfinedNode {
  public readonly name: string;
  /** A server gets its own before its first start. */
  public address: string;
  /** The node's root directory, as the drill sees it. */
  public readonly directory: string;
  /** The id that root of the node has on the machine. */
  public readonly rootId: number;
  #child: ChildProcess | undefined;
  #boots = 0;

  public constructor(private readonly confinement: Confinement) {
    this.name = confinement.name;
    this.address = nodeAddress(confinement.index);
    this.directory = confinement.directory;
    this.rootId = confinement.rootId;
  }

  /** Boots the node. After `kill`, it has its images and volumes again. */
  public async start(): Promise<void> {
    const { name, index, nodeCount, idCount, script, connect } = this.confinement;
    this.#boots += 1;
    const cgroups = childrenOf(this.confinement.cgroups, `${name}-${this.#boots}`);
    createCgroups(cgroups, this.rootId);
    const files = [path.join(__dirname, "mounts.sh"), script];
    const boot = files.map((file) => readFileSync(file, "utf8")).join("");
    // The first shell waits for its cgroups, network and users. The cgroup namespace then starts at those cgroups.
    const wait = ["sh", "-c", 'echo waiting && read -r _ && exec "$@"', "sh"];
    const first = ["unshare", "--user", "--net", ...wait];
    const second = ["unshare", "--mount", "--cgroup", "--ipc", "--uts", "--pid", "--kill-child"];
    const controllers = cgroups.map((one) => one.controllers);
    const init = ["sh", "-c", boot, "boot.sh", name, this.address, ...controllers];
    const user = [`--reuid=${this.rootId}`, `--regid=${this.rootId}`, "--clear-groups"];
    const args = [...user, ...first, ...second, ...init];
    const child = spawn("setpriv", args, { cwd: this.directory, env });
    this.#child = child;
    let errors = "";
    child.stderr.setEncoding("utf8").on("data", (text: string) => (errors += text));
    const closed = once(child, "close");
    const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
    const nextStage = async (): Promise<void> => {
      if ((await lines.next()).done !== true) return;
      await closed;
      throw new Error(`node ${name} does not start: ${errors.trim()}`);
    };
    await nextStage();
    const { pid = 0 } = child;
    for (const { directory } of cgroups) writeFileSync(`${directory}/cgroup.procs`, String(pid));
    for (const map of ["uid_map", "gid_map"]) {
      writeFileSync(`/proc/${pid}/${map}`, `0 ${this.rootId} ${idCount}`);
    }
    await (connect ? connect(this, pid) : connectNode(index, nodeCount, pid));
    child.stdin.end("\n");
    await nextStage();
  }

  public get isRunning(): boolean {
    return this.#child?.exitCode === null && this.#child.signalCode === null;
  }

  /** The first process of the node. */
  protected get init(): number {
    const [pid] = this.#child?.pid === undefined ? [] : descendants(this.#child.pid);
    if (pid === undefined) throw new Error(`node ${this.name} does not run`);
    return pid;
  }

  /** Kills every process of the node at once, as a power failure does. Its files lose no write. */
  public async kill(): Promise<void> {
    process.kill(this.init, "SIGKILL");
    if (this.#child !== undefined) await once(this.#child, "exit");
    this.#child = undefined;
  }

  /** The arguments of `nsenter`. */
  protected get enter(): readonly string[] {
    return [`--target=${this.init}`, "--user", "--mount", "--net", "--pid", "--uts", "--ipc"];
  }

  /** Runs a command as root of the node, such as `nft` or `ip`. @returns its output */
  public run(...command: readonly string[]): Promise<string> {
    return outputOf("nsenter", [...this.enter, ...command], { env });
  }
}
