import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { outputOf } from "../../../../base/processes";
import { run } from "../daemons/command";
import type { Cgroup } from "./cgroups";
import { configurationFiles } from "./configuration";
import { ConfinedNode, env } from "./confinedNode";
import { layerOf, type Packages } from "./layers";

/** In the drill's own `/run`, which is in memory and ends with the drill. */
export const nodesDirectory = "/run/real-node";
/** The files of `nodePackages`. All nodes share them, read-only. */
export const systemDirectory = path.join(nodesDirectory, "system");

// The newest that conda-forge has. Kubernetes supports a kubelet three minor versions behind.
export const kubeletPackages: Packages = { source: "conda", names: ["kubernetes-node=1.34"] };

export const nodePackages: readonly Packages[] = [
  {
    source: "debian",
    names: [
      ..."containerd runc containernetworking-plugins nftables iptables iproute2".split(" "),
      ..."catatonit busybox-static coreutils mount util-linux".split(" "),
    ],
  },
  kubeletPackages,
];

/** Each node has its own users, above the ranges that distributions give to accounts and containers. */
const firstId = 0x70_00_00_00;
const idCount = 65_536;

/** Unpacks the programs of the nodes. */
export async function unpackSystem(): Promise<void> {
  mkdirSync(systemDirectory, { recursive: true });
  for (const packages of nodePackages) {
    await run("tar", ["-xf", layerOf(packages).file, "-C", systemDirectory]);
  }
  // The scripts of the packages would create these.
  symlinkSync("iptables-nft", path.join(systemDirectory, "usr/sbin/iptables"));
  symlinkSync("ip6tables-nft", path.join(systemDirectory, "usr/sbin/ip6tables"));
  symlinkSync("busybox", path.join(systemDirectory, "usr/bin/sh"));
}

export interface NodePlan {
  readonly name: string;
  readonly index: number;
  readonly nodeCount: number;
  readonly podMtuBytes?: number | undefined;
  /** Those of the drill. The node gets a child of each. */
  readonly cgroups: readonly Cgroup[];
  /** Certificates and kubeconfigs, by path. */
  readonly credentials: Readonly<Record<string, string>>;
}

/** kubelet, kube-proxy, containerd and runc. */
export class RealNode extends ConfinedNode {
  private constructor(plan: NodePlan) {
    super({
      ...plan,
      directory: path.join(nodesDirectory, "nodes", plan.name),
      rootId: firstId + plan.index * idCount,
      idCount,
      script: path.join(__dirname, "boot.sh"),
    });
  }

  /** Writes the files of a node. `start` boots it. */
  public static async create(plan: NodePlan): Promise<RealNode> {
    const node = new RealNode(plan);
    const at = (file: string): string => path.join(node.directory, file);
    for (const name of "dev mnt opt/conda proc run sys tmp usr var/lib var/log".split(" ")) {
      mkdirSync(at(name), { recursive: true });
    }
    for (const name of ["bin", "sbin", "lib", "lib64"]) symlinkSync(`usr/${name}`, at(name));
    symlinkSync("../run", at("var/run"));
    const files = {
      ...configurationFiles(plan.name, plan.index, plan.podMtuBytes),
      ...plan.credentials,
    };
    for (const [file, text] of Object.entries(files)) {
      mkdirSync(path.dirname(at(file)), { recursive: true });
      writeFileSync(at(file), text);
    }
    await run("chown", ["-hR", `${node.rootId}:${node.rootId}`, node.directory]);
    for (const name of ["usr", "opt/conda"]) {
      await run("mount", ["--bind", "-o", "ro", path.join(systemDirectory, name), at(name)]);
    }
    return node;
  }

  /** @param layout a directory of `assemble` */
  public async importImage(layout: string): Promise<void> {
    const script = 'tar -ch . | nsenter "$@" ctr --namespace k8s.io images import -';
    await outputOf("sh", ["-c", script, "sh", ...this.enter], { cwd: layout, env });
  }

  /** containerd also lists an image under its id, and keeps the layers while any name is left. */
  public async removeImage(name: string): Promise<void> {
    const images = ["ctr", "--namespace", "k8s.io", "images"];
    const rows = (await this.run(...images, "list")).split("\n").map((row) => row.split(/ +/));
    const [, , digest] = rows.find(([reference]) => reference === name) ?? [];
    const names = rows.flatMap(([reference = "", , own]) => (own === digest ? [reference] : []));
    await this.run(...images, "remove", "--sync", ...names);
  }
}
