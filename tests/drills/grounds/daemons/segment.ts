import { type ChildProcess, spawn } from "node:child_process";
import { createWriteStream } from "node:fs";
import { inside, run } from "./command";

/** A machine of a drill, which is a network namespace. */
export interface Host {
  readonly name: string;
  readonly site: "vps" | "home";
  readonly address: string;
}

const bridge = "segment";
const network = "10.53.0";

/** Address of the drill itself: of clients, and of Kubernetes Services. */
export const drillAddress = `${network}.254`;

const port = (index: number): string => `port${index}`;

/** Hosts on one network, which also reaches the drill itself. */
export class Segment {
  private constructor(public readonly hosts: readonly Host[]) {}

  public static async build(names: readonly Pick<Host, "name" | "site">[]): Promise<Segment> {
    const hosts = names.map((one, index) => ({ ...one, address: `${network}.${index + 1}` }));
    const lines = [
      `link add ${bridge} type bridge`,
      `link set ${bridge} up`,
      `address add ${drillAddress}/24 dev ${bridge}`,
    ];
    await run("ip", ["-batch", "-"], `${lines.join("\n")}\n`);
    for (const [index, { name, address }] of hosts.entries()) {
      await run("ip", ["netns", "add", name]);
      const own = port(index);
      await run("ip", ["link", "add", own, "type", "veth", "peer", "name", "eth0", "netns", name]);
      await run("ip", ["-batch", "-"], `link set ${own} master ${bridge}\nlink set ${own} up\n`);
      const inner = `link set lo up\nlink set eth0 up\naddress add ${address}/24 dev eth0\n`;
      await run("ip", ["-n", name, "-batch", "-"], inner);
    }
    return new Segment(hosts);
  }

  /** Disconnects a host from all others. */
  public cut(host: Host): Promise<string> {
    return run("ip", ["link", "set", port(this.hosts.indexOf(host)), "down"]);
  }

  public reconnect(host: Host): Promise<string> {
    return run("ip", ["link", "set", port(this.hosts.indexOf(host)), "up"]);
  }
}

/** A process on a host; all processes end with the drill. */
export class Daemon {
  /** Resolves when the process has ended. */
  public readonly ended: Promise<void>;

  private constructor(private readonly child: ChildProcess) {
    this.ended = new Promise((resolve) => {
      child.on("close", () => {
        resolve();
      });
      child.on("error", () => {
        resolve();
      });
    });
  }

  /**
   * @param log file that its output is appended to
   * @param environment in addition to that of the drill
   */
  public static start(
    host: Pick<Host, "name">,
    command: readonly string[],
    log: string,
    environment: NodeJS.ProcessEnv = {},
  ): Daemon {
    const [file, args] = inside(host.name, ...command);
    const env = { ...process.env, ...environment };
    const child = spawn(file, args, { stdio: ["ignore", "pipe", "pipe"], env });
    const output = createWriteStream(log, { flags: "a" });
    child.stdout.pipe(output, { end: false });
    child.stderr.pipe(output, { end: false });
    const daemon = new Daemon(child);
    void daemon.ended.then(() => output.end());
    return daemon;
  }

  public get pid(): number | undefined {
    return this.child.pid;
  }

  public get isRunning(): boolean {
    return (this.child.exitCode ?? this.child.signalCode) === null && this.child.pid !== undefined;
  }

  /** Sends a signal without waiting. */
  public signal(name: NodeJS.Signals): void {
    this.child.kill(name);
  }

  /** Sends a signal and waits until the process has ended. */
  public async end(name: NodeJS.Signals): Promise<void> {
    if (this.isRunning) this.child.kill(name);
    await this.ended;
  }
}
