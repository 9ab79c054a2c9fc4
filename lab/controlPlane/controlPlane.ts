import { createHash, randomUUID } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { outputOf } from "../../base/processes";
import type { DesiredCluster } from "../../simulation/desiredLab";
import { toolDirectory } from "../../simulation/installation";
import { ApiClient } from "./apiClient";
import { Pki } from "./pki";
import { freePorts } from "./ports";
import { ControlPlaneProcess } from "./process";
import {
  argumentsOf,
  type ControlPlanePorts,
  type Flags,
  programArguments,
  programNames,
} from "./programs";
import type { Timing } from "./timing";

const pollMilliseconds = 50;
/** Usually seconds; more on a busy machine. */
const readySeconds = 300;
const defaultIssuer = "https://kubernetes.default.svc.cluster.local";

export interface ControlPlaneOptions {
  /** Holds keys, logs and the data of etcd. */
  readonly directory: string;
  readonly timing: Timing;
  /** Called with a message when a program has exited. */
  readonly onExit: (event: string) => void;
  readonly apiServerFlags?: Flags;
}

/** Differs for each bootstrap of each cluster. */
const idOf = ({ machineSecrets, bootstrapId }: DesiredCluster): string =>
  createHash("sha256")
    .update(JSON.stringify([machineSecrets, bootstrapId]))
    .digest("hex");

export const etcdDirectoryOf = (directory: string, cluster: DesiredCluster): string =>
  path.join(directory, "etcd", idOf(cluster));

/** Differs for each admission configuration. */
export const admissionDigestOf = (plugins: DesiredCluster["admissionPlugins"]): string =>
  createHash("sha256")
    .update(JSON.stringify(plugins ?? null))
    .digest("hex");

/** False if the control plane must start again. */
export const isSameCluster = (
  { id, admissionDigest }: ControlPlane,
  cluster: DesiredCluster,
): boolean =>
  id === idOf(cluster) && admissionDigest === admissionDigestOf(cluster.admissionPlugins);

/** etcd, API server, controller manager and scheduler of one cluster. */
export class ControlPlane {
  public readonly adminKubeconfig: string;
  public readonly client: ApiClient;
  readonly #serverNames = new Set<string>();
  #processes: readonly ControlPlaneProcess[];

  private constructor(
    public readonly id: string,
    public readonly admissionDigest: string,
    public readonly ports: ControlPlanePorts,
    private readonly pki: Pki,
    processes: readonly ControlPlaneProcess[],
  ) {
    this.adminKubeconfig = pki.kubeconfig("admin");
    this.client = new ApiClient(this.kubeconfig);
    this.#processes = processes;
  }

  /**
   * Prepares keys, data directory and command lines; `becomeReady` starts the programs.
   *
   * @param replaced a stopped control plane. The same cluster keeps its ports, so that its clients find it again.
   */
  public static async start(
    cluster: DesiredCluster,
    { directory, timing, onExit, apiServerFlags }: ControlPlaneOptions,
    replaced?: ControlPlane,
  ): Promise<ControlPlane> {
    const id = idOf(cluster);
    const etcdDirectory = etcdDirectoryOf(directory, cluster);
    // The data of an earlier bootstrap must not come back.
    if (!existsSync(etcdDirectory))
      rmSync(path.dirname(etcdDirectory), { recursive: true, force: true });
    mkdirSync(etcdDirectory, { recursive: true, mode: 0o700 });
    mkdirSync(path.join(directory, "log"), { recursive: true, mode: 0o700 });
    const [api = 0, etcdClient = 0, etcdPeer = 0] = await freePorts(3);
    const ports = replaced?.id === id ? replaced.ports : { api, etcdClient, etcdPeer };
    const { machineSecrets, serviceCidr, podCidr, serviceAccountIssuer = defaultIssuer } = cluster;
    const pki = new Pki(path.join(directory, "pki"));
    await pki.write(machineSecrets, serviceCidr, ports.api, cluster.admissionPlugins);
    const args = programArguments({
      pki,
      ports,
      timing,
      etcdDirectory,
      serviceCidr,
      podCidr,
      serviceAccountIssuer,
      apiServerFlags,
    });
    const processes = programNames.map((name) => {
      const logFile = path.join(directory, "log", `${name}.log`);
      const file = path.join(toolDirectory, name);
      return new ControlPlaneProcess(name, file, args[name], logFile, onExit);
    });
    return new ControlPlane(id, admissionDigestOf(cluster.admissionPlugins), ports, pki, processes);
  }

  public get kubeconfig(): string {
    return readFileSync(this.adminKubeconfig, "utf8");
  }

  public get processes(): readonly { readonly name: string; readonly pid?: number }[] {
    return this.#processes.map(({ name, pid }) => ({ name, ...(pid !== undefined && { pid }) }));
  }

  /**
   * Starts every program, and waits until the API server is ready.
   *
   * @throws Error if a program exits repeatedly, or the API server does not become ready
   */
  public async becomeReady(signal?: AbortSignal): Promise<void> {
    const [etcd, apiServer] = this.#processes;
    const deadline = performance.now() + readySeconds * 1_000;
    do {
      signal?.throwIfAborted();
      if (performance.now() > deadline) {
        throw new Error(`the API server is not ready after ${readySeconds} s, see its log`);
      }
      etcd?.ensureRunning();
      apiServer?.ensureRunning();
      await sleep(pollMilliseconds);
    } while (!(await this.client.isReady()));
    this.restartExited();
  }

  /** @throws Error if a program exits repeatedly */
  public restartExited(): void {
    for (const process of this.#processes) process.ensureRunning();
  }

  /** Adds addresses to the certificate of the API server, which reloads it. */
  public async addServerNames(addresses: readonly string[]): Promise<void> {
    if (addresses.every((address) => this.#serverNames.has(address))) return;
    for (const address of addresses) this.#serverNames.add(address);
    await this.pki.writeServerCertificate([...this.#serverNames]);
  }

  /** @returns the standard output */
  public etcdctl(...args: readonly string[]): Promise<string> {
    const { pki, ports } = this;
    return outputOf(path.join(toolDirectory, "etcdctl"), [
      ...args,
      `--endpoints=https://127.0.0.1:${ports.etcdClient}`,
      `--cacert=${pki.file("etcd-ca.crt")}`,
      `--cert=${pki.file("etcd-client.crt")}`,
      `--key=${pki.file("etcd-client.key")}`,
    ]);
  }

  /** An etcd with the same certificates and some other flags, such as a further member. It is not started. */
  public otherEtcd(name: string, flags: Flags): ControlPlaneProcess {
    const [etcd] = this.#processes;
    if (etcd === undefined) throw new Error("the control plane has no etcd");
    return etcd.withArguments(name, argumentsOf(flags));
  }

  /** Restarts etcd with some other flags, and waits for the API server. */
  public async restartEtcd(flags: Flags): Promise<void> {
    await this.#processes[0]?.stop();
    this.#processes = this.#processes.with(0, this.otherEtcd("etcd", flags));
    await this.becomeReady();
  }

  public async etcdSnapshot(): Promise<Buffer> {
    const file = this.pki.file(`${randomUUID()}.snapshot`);
    try {
      await this.etcdctl("snapshot", "save", file);
      return readFileSync(file);
    } finally {
      rmSync(file, { force: true });
    }
  }

  /** Ends clients first: without etcd, the API server does not end. */
  public async stop(): Promise<void> {
    this.client.close();
    const [etcd, apiServer, ...clients] = this.#processes;
    await Promise.all(clients.map((process) => process.stop()));
    await apiServer?.stop();
    await etcd?.stop();
  }
}
