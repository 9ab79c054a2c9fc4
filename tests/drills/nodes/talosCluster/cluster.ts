import { cpSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { parseAllDocuments } from "yaml";
import type { ClientAuthorities } from "../../../../components/shared/certificates/credentials";
import { type Json, textAt } from "../../../../base/json";
import { run } from "../../../../base/processes";
import { root } from "../../../../base/root";
import { hostNetworkSetting } from "../../../../simulation/http/proxmox";
import { changeSetting } from "../../../../simulation/settings";
import { programOf } from "../../grounds/daemons/prerequisites";
import type { DaemonStage } from "../../grounds/daemons/run";
import { requestTimeoutSeconds } from "../../grounds/daemons/timeouts";
import { Stage } from "../../grounds/cluster/stage";
import { Owner, stack } from "../../harness/owner";
import { type OwnerVendors, serveOwnerVendors } from "../../grounds/cluster/vendors";
import { ApiClient } from "../../../../lab/kubernetes/apiClient";
import type { Lab } from "../../../../lab/lab";
import type { Cgroup } from "../../grounds/realNode/cgroups";
import type { Confinement } from "../../grounds/realNode/confinedNode";
import { createBridge, drillAddress } from "../../grounds/realNode/network";
import { isTalosGiven, talosTool } from "../talos/programs";
import { serveImages } from "./images";
import { collectPrograms, TalosContainer, workDirectory } from "./node";

export const proxmoxToken = "hybrid@pve!pulumi=00000000-0000-4000-8000-00000000f1c3";
/** As `hybrid init` names the control planes. */
export const vmName = (index: number): string => `${stack}-home-${index}`;
export const workerName = "worker";
/** It exists also while the first deployment is incomplete. */
export const drillKubeconfig = `${workDirectory}/kubeconfig`;

export const hetznerToken = "f1c3".repeat(16);

/** The nodes of a drill, and their network. */
export interface Layout extends Pick<Confinement, "connect"> {
  /** In the order of the stack file. */
  readonly names: readonly string[];
  readonly workers: readonly string[];
  /** The router of the LAN. Default: the drill, which forwards nothing. */
  readonly gateway?: string;
  /** Of the owner's shell. */
  readonly variables?: NodeJS.ProcessEnv;
}

/** The nodes, their LAN, the simulated vendors, and the owner. It ends with the drill's namespaces. */
export class TalosCluster implements DaemonStage {
  public readonly signal = new AbortController().signal;
  public readonly controlPlanes: readonly TalosContainer[];
  public readonly lastNode: TalosContainer;
  #client: ApiClient | undefined;

  private constructor(
    /** In the order of the stack file. */
    public readonly nodes: readonly [TalosContainer, ...TalosContainer[]],
    public readonly lab: Lab,
    public readonly vendors: OwnerVendors,
    public readonly owner: Owner,
    workers: readonly string[],
  ) {
    this.controlPlanes = nodes.filter(({ name }) => !workers.includes(name));
    this.lastNode = nodes.at(-1) ?? nodes[0];
  }

  /** No node runs yet, and the project is empty. */
  public static async open(
    cgroups: readonly Cgroup[],
    { names, workers, connect, gateway = drillAddress, variables }: Layout,
  ): Promise<TalosCluster> {
    const nodeCount = names.length;
    // On a busy machine, the nodes together would otherwise get the share of one process.
    for (const { controllers, directory } of cgroups) {
      if (!controllers.split(",").includes("cpu")) continue;
      writeFileSync(`${directory}/cpu.shares`, String(nodeCount * 1_024));
    }
    await createBridge(nodeCount);
    await collectPrograms();
    await serveImages();
    const nodes = (await Promise.all(
      names.map((name, index) =>
        TalosContainer.create({ name, index, nodeCount, cgroups, connect }),
      ),
    )) as [TalosContainer];

    const stage = await Stage.open({ root, directory: `${workDirectory}/lab` });
    const { lab } = stage;
    const lan = {
      addresses: ["10.250.0.2/24"],
      gateway,
      nameservers: [drillAddress],
    };
    changeSetting(lab.world, hostNetworkSetting, lan);
    const accounts = {
      hetznerTokens: { [hetznerToken]: "read and write" as const },
      proxmoxTokens: [proxmoxToken],
    };
    const vendors = await serveOwnerVendors(lab.world, accounts);
    const owner = new Owner(stage, {
      ...vendors.variables,
      ...variables,
      HYBRID_REAL_TALOS: "true",
      NO_PROXY: "*",
      no_proxy: "*",
    });
    // `hybrid` keeps a plain file there, and so downloads no other talosctl.
    if (isTalosGiven)
      cpSync(talosTool("talosctl"), `${owner.project}/.tools/bin/talosctl`, { dereference: true });
    return new TalosCluster(nodes, lab, vendors, owner, workers);
  }

  /** Those in the machine config of the first control plane. */
  public get authorities(): ClientAuthorities {
    const document = parseAllDocuments(
      this.controlPlanes[0]?.machineConfig ?? "",
    )[0]?.toJS() as Json;
    const pair = (section: string): ClientAuthorities["os"] => ({
      cert: textAt(document, section, "ca", "crt"),
      key: textAt(document, section, "ca", "key"),
    });
    return { os: pair("machine"), k8s: pair("cluster") };
  }

  /** Like `talosctl` and `kubectl`, it has the credentials that `hybrid up` has written. */
  public get client(): ApiClient {
    const file = `${this.owner.project}/kubeconfig`;
    return (this.#client ??= ApiClient.fromKubeconfig(readFileSync(file, "utf8")));
  }

  public talosctl({ address }: TalosContainer, ...args: readonly string[]): Promise<string> {
    return this.#command(talosTool("talosctl"), [
      "--endpoints",
      address,
      "--nodes",
      address,
      ...args,
    ]);
  }

  public kubectl(...args: readonly string[]): Promise<string> {
    return this.#command(programOf("kubectl"), args);
  }

  /** @returns both streams @throws Error if the program fails */
  async #command(file: string, args: readonly string[]): Promise<string> {
    const { project } = this.owner;
    const env = {
      HOME: workDirectory,
      KUBECONFIG: `${project}/kubeconfig`,
      TALOSCONFIG: `${project}/talosconfig`,
    };
    const options = { env, timeoutSeconds: requestTimeoutSeconds };
    const { code, output } = await run(file, args, options);
    if (code !== 0) throw new Error(`${file} ${args.join(" ")}: exit code ${code}: ${output}`);
    return output.trim();
  }

  /** Pods, warnings, and the end of each console. */
  public async diagnosis(): Promise<string> {
    const lists = ["nodes,pods --output wide", "events --field-selector type=Warning"].map((list) =>
      this.kubectl(
        `--kubeconfig=${drillKubeconfig}`,
        "get",
        "--all-namespaces",
        ...list.split(" "),
      ).catch(String),
    );
    const consoles = this.nodes.map(
      (node) => `==> ${node.name}\n${node.console().split("\n").slice(-15).join("\n")}`,
    );
    return [...consoles, ...(await Promise.all(lists))].join("\n");
  }

  /** Copies the logs of the commands, the nodes and their containers. */
  public keepLogs(directory: string): void {
    const options = { recursive: true, filter: (file: string) => !file.endsWith("/containers") };
    for (const source of [`${this.lab.directory}/log`, `${this.owner.project}/.tools/log`]) {
      if (existsSync(source)) cpSync(source, directory, options);
    }
    for (const node of this.nodes) {
      for (const name of ["log", "console.log"]) {
        const source = `${node.directory}/var/${name}`;
        if (existsSync(source)) cpSync(source, path.join(directory, node.name, name), options);
      }
    }
  }
}
