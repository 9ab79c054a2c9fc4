import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, mkdirSync, openSync, writeFileSync } from "node:fs";
import path from "node:path";
import { run } from "../daemons/command";
import { searchPath } from "../daemons/prerequisites";

export const workDirectory = "/run/drill";

export interface SandboxPlan {
  readonly name: string;
  /** The command that runs another one in the namespaces of the sandbox. It must create a mount namespace. */
  readonly isolation: readonly string[];
  /** Directory of cgroup v2. */
  readonly cgroup?: string | undefined;
  /** Content by path. Each is mounted over its file. */
  readonly files: Readonly<Record<string, string>>;
  /** Shell commands that run before the files are mounted. */
  readonly setup?: readonly string[];
}

const inCgroup = (cgroup: string | undefined): readonly string[] =>
  cgroup === undefined ? [] : ["sh", "-c", 'echo $$ >"$0/cgroup.procs" && exec "$@"', cgroup];

/** The namespaces of a node, a pod or another host. */
export class Sandbox {
  readonly #processes: ChildProcess[] = [];

  private constructor(
    private readonly plan: SandboxPlan,
    private readonly holder: ChildProcess,
  ) {}

  public static async open(plan: SandboxPlan): Promise<Sandbox> {
    const { name, isolation, cgroup, files, setup = [] } = plan;
    const mounts = Object.entries(files).map(([target, content]) => {
      const source = path.join(workDirectory, "files", name, target);
      mkdirSync(path.dirname(source), { recursive: true });
      writeFileSync(source, content);
      return `[ -e ${target} ] || { mkdir -p ${path.dirname(target)}; : >>${target}; }; mount --bind ${source} ${target}`;
    });
    const script = [...setup, ...mounts, "echo ready", "exec sleep infinity"].join("\n");
    const [command, ...args] = [...inCgroup(cgroup), ...isolation, "sh", "-ec", script];
    const holder = spawn(command, args, { stdio: ["ignore", "pipe", "inherit"] });
    await once(holder.stdout, "readable");
    if (holder.stdout.read() === null) throw new Error(`${name}: its namespaces were not created`);
    return new Sandbox(plan, holder);
  }

  public get network(): string {
    return `/proc/${this.holder.pid}/ns/net`;
  }

  get #entry(): readonly string[] {
    const namespaces = ["--net", "--mount", "--uts", "--cgroup"];
    return [...inCgroup(this.plan.cgroup), "nsenter", `--target=${this.holder.pid}`, ...namespaces];
  }

  /** The sandbox of a pod on this node. */
  public child(
    name: string,
    files: SandboxPlan["files"],
    isOnHostNetwork: boolean,
  ): Promise<Sandbox> {
    const isolation = [...this.#entry, "unshare", "--mount", ...(isOnHostNetwork ? [] : ["--net"])];
    return Sandbox.open({
      name,
      isolation,
      files,
      cgroup: this.plan.cgroup,
      setup: ["ip link set lo up"],
    });
  }

  public run(command: readonly string[], input?: string): Promise<string> {
    return run("env", [...this.#entry, ...command], input);
  }

  /** Starts a daemon. It gets no variable of the user, such as a proxy. */
  public start(command: readonly string[], env: Readonly<Record<string, string>> = {}): void {
    const log = openSync(`${workDirectory}/${this.plan.name}.log`, "a");
    const options = {
      env: { PATH: `${workDirectory}/bin:${searchPath}`, HOME: workDirectory, ...env },
    };
    this.#processes.push(
      spawn("env", [...this.#entry, ...command], { ...options, stdio: ["ignore", log, log] }),
    );
    closeSync(log);
  }

  /** Whether one of its daemons has ended by itself. */
  public get hasFailed(): boolean {
    return this.#processes.some(({ exitCode }) => exitCode !== null);
  }

  public close(): void {
    for (const one of [...this.#processes, this.holder]) one.kill("SIGKILL");
  }
}
