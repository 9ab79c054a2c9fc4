import { copyFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { programNames } from "../../../../lab/controlPlane/programs";
import { run } from "../../grounds/daemons/command";
import { programOf } from "../../grounds/daemons/prerequisites";
import { ConfinedNode, type Confinement } from "../../grounds/realNode/confinedNode";
import { layerOf, type Packages } from "../../grounds/realNode/layers";
import { drillAddress } from "../../grounds/realNode/network";
import { kubeletPackages } from "../../grounds/realNode/node";
import { builtFile, talosTool } from "../talos/programs";

/** In the drill's own `/run`, which is in memory and ends with the drill. */
export const workDirectory = "/run/talos";
/** What `tools/go/talos-node/container.sh` assembles. */
export const builtRoot = builtFile("container");
const programs = `${workDirectory}/programs`;

/** Above the users of `RealNode`. The scheduler's user is 65536. */
const firstId = 0x71_00_00_00;
const idCount = 131_072;

export const condaPrograms: Readonly<Record<string, Packages>> = {
  kubelet: kubeletPackages,
  rclone: { source: "conda", names: ["rclone"] },
};

/** Collects the programs of the images. All nodes share them as `/usr/local/bin`. */
export async function collectPrograms(): Promise<void> {
  mkdirSync(programs, { recursive: true });
  for (const name of [...programNames, "talosctl", "wireguard-go"] as const) {
    const file = name === "etcd" || name === "talosctl" ? talosTool(name) : programOf(name);
    copyFileSync(file, `${programs}/${name}`);
  }
  for (const [name, packages] of Object.entries(condaPrograms)) {
    const member = ["--strip-components=4", `./opt/conda/bin/${name}`];
    await run("tar", ["-xf", layerOf(packages).file, "-C", programs, ...member]);
  }
  await run("chmod", ["-R", "755", programs]);
}

/** Talos's `machined` in container mode. A new node boots into maintenance mode. */
export class TalosContainer extends ConfinedNode {
  public static async create(
    plan: Pick<Confinement, "name" | "index" | "nodeCount" | "cgroups" | "connect">,
  ): Promise<TalosContainer> {
    const node = new TalosContainer({
      ...plan,
      directory: `${workDirectory}/${plan.name}`,
      rootId: firstId + plan.index * idCount,
      idCount,
      script: path.join(__dirname, "boot.sh"),
    });
    const at = (file: string): string => path.join(node.directory, file);
    for (const name of ["usr", "system/state", "var/libexec"]) {
      mkdirSync(at(name), { recursive: true });
    }
    const copy = 'tar -c -C "$0" --exclude=./usr . | tar -x -C "$1"';
    await run("sh", ["-c", copy, builtRoot, node.directory]);
    writeFileSync(at("etc/hostname"), plan.name);
    // Without it, a node in maintenance mode asks public resolvers.
    writeFileSync(at("etc/resolv.conf"), `nameserver ${drillAddress}\n`);
    await run("mknod", [at("tun"), "c", "10", "200"]);
    await run("chown", ["-hR", `${node.rootId}:${node.rootId}`, node.directory]);
    await run("mount", ["--bind", "-o", "ro", `${builtRoot}/usr`, at("usr")]);
    await run("mount", ["--bind", "-o", "ro", programs, at("usr/local/bin")]);
    return node;
  }

  /** Starts the sequence that the power button starts on a VM. */
  public shutDown(): void {
    process.kill(this.init, "SIGTERM");
  }

  /** Whether the running node sees a file. Since 1.14, Talos mounts other file systems over `/etc`. */
  public has(file: string): boolean {
    return existsSync(`/proc/${this.init}/root${file}`);
  }

  /** Writes a file of the running node atomically. */
  public async write(file: string, text: string): Promise<void> {
    const script = 'mkdir -p "${0%/*}" && printf %s "$1" >"$0.new" && mv "$0.new" "$0"';
    await this.run("sh", "-c", script, file, text);
  }

  /** The user of the machine that Talos runs as. */
  public get user(): number {
    return Number(/^Uid:\s+(\d+)/m.exec(readFileSync(`/proc/${this.init}/status`, "utf8"))?.[1]);
  }

  /** Undefined in maintenance mode. */
  public get machineConfig(): string | undefined {
    const file = `${this.directory}/system/state/config.yaml`;
    return existsSync(file) ? readFileSync(file, "utf8") : undefined;
  }

  /** The mode of each request to apply a machine config. */
  public get applyModes(): readonly string[] {
    return this.console().match(/(?<=apply config request: mode )\S+/g) ?? [];
  }

  /** The output of `machined` in all boots. */
  public console(): string {
    const file = `${this.directory}/var/console.log`;
    return existsSync(file) ? readFileSync(file, "utf8") : "";
  }
}
