import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { machineDocuments } from "../../../../components/talosNode/machineConfig/machineDocuments";
import { type JsonObject, numberAt, objectAt, objectsAt, textAt } from "../../../../base/json";
import { clusterMtu } from "../../../../config/model/network/mtuChain";
import { settingsInput, vpsNode } from "../../../support/settings";
import { attempt, type Finished, run, waitFor } from "../../grounds/daemons/command";
import {
  claimDirectory,
  localHosts,
  podDirectory,
  startContainer,
} from "../../grounds/daemons/container";
import { searchPath } from "../../grounds/daemons/prerequisites";
import type { DaemonStage } from "../../grounds/daemons/run";
import { layerBytes } from "../../grounds/daemons/registry/image";
import { renderProgram } from "../../grounds/program";
import { Internet } from "./internet";

export const hostname = "registry.example.org";
export const cacheVolume = claimDirectory("registry", "var-cache-registry");
const directory = "/run/node";
const socket = `${directory}/containerd.sock`;
export const hostsOption = `--hosts-dir=${directory}/hosts`;

/** Isolated: each namespace of containerd downloads its own content, as a new node does. */
const containerdConfiguration = `version = 2
root = "${directory}/root"
state = "${directory}/state"
disabled_plugins = ["io.containerd.grpc.v1.cri", "io.containerd.internal.v1.opt", "io.containerd.snapshotter.v1.aufs"]
grpc.address = "${socket}"
[plugins."io.containerd.metadata.v1.bolt"]
content_sharing_policy = "isolated"
`;

/** The HTTP status at a port of the pod; 0 if it is closed. */
export const statusAt = (port: number, path: string, method = "GET"): Promise<number> =>
  fetch(`http://127.0.0.1:${port}${path}`, { method }).then(
    ({ status }) => status,
    () => 0,
  );

/** The registry of `{use: registry}` as the program renders it, and containerd with the mirrors of a node. */
export class RegistryStage implements DaemonStage {
  public readonly signal = new AbortController().signal;
  #containers: readonly ChildProcess[] = [];
  #nodeCount = 0;

  private constructor(
    public readonly internet: Internet,
    public readonly upstreams: readonly string[],
    public readonly cachePorts: readonly number[],
    private readonly objects: readonly JsonObject[],
    private readonly certificateFile: string,
  ) {}

  public static async open(): Promise<RegistryStage> {
    const program = await renderProgram(settingsInput({ apps: [{ use: "registry", hostname }] }));
    const [stack, objects] = [program.settings, program.objectsOf("apps")];
    const mirrors = machineDocuments(stack, vpsNode(), clusterMtu(stack.sites)).filter(
      (document) => "endpoints" in document,
    );
    for (const { name, endpoints } of mirrors) {
      const hosts = endpoints.map(
        ({ url }) => `[host."${url}"]\ncapabilities = ["pull", "resolve"]\n`,
      );
      mkdirSync(`${directory}/hosts/${name}`, { recursive: true });
      writeFileSync(`${directory}/hosts/${name}/hosts.toml`, hosts.join(""));
    }
    const upstreams = mirrors.map(({ name }) => name);
    const tls = await localHosts([hostname, "registry-1.docker.io", ...upstreams]);
    await run("mount", [
      "--mkdir",
      "-t",
      "tmpfs",
      "-o",
      `size=${64 * layerBytes}`,
      "tmpfs",
      cacheVolume,
    ]);
    const ports = objects.flatMap((object) => objectsAt(object, "spec", "ports"));
    const backend = ports.find(({ port }) => port === 80);
    const internet = new Internet(new Map([[hostname, numberAt(backend, "targetPort")]]));
    await internet.listen(tls);
    writeFileSync(`${directory}/config.toml`, containerdConfiguration);
    spawn("containerd", ["--config", `${directory}/config.toml`], { stdio: "ignore" });
    const nodePorts = ports.map((port) => numberAt(port, "nodePort")).filter((port) => port > 0);
    const stage = new RegistryStage(internet, upstreams, nodePorts, objects, tls.certificateFile);
    await waitFor(
      async () => (await stage.ctr("version")).code === 0,
      () => "containerd does not start",
    );
    return stage;
  }

  /** Starts a new pod on the same volumes, and waits for its readiness probe. */
  public async startPod(): Promise<void> {
    await this.stopPod();
    const { objects } = this;
    const deployment = objects.find(({ kind }) => kind === "Deployment");
    const pod = objectAt(deployment, "spec", "template", "spec");
    const containers = objectsAt(pod, "containers");
    const programs = { registry: "/usr/bin/docker-registry" };
    this.#containers = containers.map((container) => {
      const logFile = `${podDirectory}/${textAt(container, "name")}.log`;
      return startContainer({ namespace: "registry", pod, container, objects, programs, logFile });
    });
    const probe = objectAt(containers[0], "readinessProbe", "httpGet");
    const isReady = async (): Promise<boolean> =>
      (await statusAt(numberAt(probe, "port"), textAt(probe, "path"))) === 200;
    await waitFor(
      async () => this.exitedCount > 0 || (await isReady()),
      () => "the registry does not become ready",
    );
    if (this.exitedCount > 0) throw new Error("a container has exited; --logs keeps its log");
  }

  public get exitedCount(): number {
    return this.#containers.filter(({ exitCode }) => exitCode !== null).length;
  }

  public async stopPod(): Promise<void> {
    for (const child of this.#containers) if (child.kill("SIGKILL")) await once(child, "exit");
    this.#containers = [];
  }

  /** Runs containerd's client on the node of the last pull. */
  public ctr(...args: readonly string[]): Promise<Finished> {
    const env = { PATH: searchPath, SSL_CERT_FILE: this.certificateFile };
    const node = ["--address", socket, "--namespace", `node-${this.#nodeCount}`];
    return attempt("ctr", [...node, ...args], undefined, { env });
  }

  /** Pulls an image on a new node. @returns its digest, or the error */
  public async pull(reference: string, ...flags: readonly string[]): Promise<string> {
    this.#nodeCount += 1;
    const fetched = await this.ctr(
      "content",
      "fetch",
      "--all-platforms",
      hostsOption,
      ...flags,
      reference,
    );
    if (fetched.code !== 0) return fetched.stderr;
    return /sha256:\w+/.exec((await this.ctr("images", "list")).stdout)?.[0] ?? "no image";
  }
}
