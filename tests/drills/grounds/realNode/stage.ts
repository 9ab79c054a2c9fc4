import { cpSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { credentialsFile } from "../../../../cli/stack/cluster/credentialFiles";
import { UnreachableError } from "../../../../components/shared/kubernetes/connection";
import type { JsonObject } from "../../../../base/json";
import { outputOf, run } from "../../../../base/processes";
import { Authority } from "../../../../simulation/certificates";
import type { ControlPlane } from "../../../../lab/controlPlane/controlPlane";
import { newSecrets } from "../controlPlane/newSecrets";
import { seconds, until } from "../daemons/command";
import { programOf } from "../daemons/prerequisites";
import type { DaemonStage } from "../daemons/run";
import { ApiClient } from "../../../../lab/kubernetes/apiClient";
import { type ApiObject, isReady } from "../../../../lab/kubernetes/apiObject";
import { adapt, type Adaptation } from "./adapt";
import type { Cgroup } from "./cgroups";
import { clusterDns, coreDnsImage } from "./clusterDns";
import { pauseImage } from "./configuration";
import { nodeCredentials, startControlPlane } from "./controlPlane";
import { assemble, fullName, type Image } from "./images";
import { markOf } from "../../harness/markOf";
import { createBridge, podSubnet } from "./network";
import { nodesDirectory, RealNode, systemDirectory, unpackSystem } from "./node";
import { directoryOf, provision, storageClass } from "./volumes";

export interface RealNodeOptions {
  readonly images: readonly Image[];
  /** Leaves `importImage` to the drill, whose images would not fit the memory together. */
  readonly importsImagesLater?: boolean;
  /** Default: one node. With these, the objects keep their placement. */
  readonly nodes?: readonly {
    readonly name: string;
    readonly labels?: Readonly<Record<string, string>>;
  }[];
  /** The stack whose commands the drill runs. */
  readonly stack?: string;
  /** Names that pods resolve to `drillAddress`. */
  readonly hostnames?: readonly string[];
  /** Default: 1500. */
  readonly podMtuBytes?: number;
}

export const systemImages: readonly Image[] = [
  {
    name: pauseImage,
    files: { "/pause": path.join(systemDirectory, "usr/bin/catatonit") },
    entrypoint: ["/pause", "-P"],
    user: "65535",
  },
  coreDnsImage,
];

const readySeconds = 300;
const manager = "drill";
/** Other objects need these. */
const firstKinds = new Set(["CustomResourceDefinition", "Namespace"]);

const oneNode: NonNullable<RealNodeOptions["nodes"]> = [{ name: "node" }];

/** A kubelet may not give itself every label. */
async function registerNodes(
  { nodes = oneNode }: RealNodeOptions,
  { client }: ControlPlane,
): Promise<void> {
  for (const [index, { name, labels = {} }] of nodes.entries()) {
    const node = { metadata: { name, labels }, spec: { podCIDR: podSubnet(index) } };
    await client.request("POST", "/api/v1/nodes", node);
  }
}

/** A real control plane with real nodes, cluster DNS and volumes. It ends with the drill's namespaces. */
export class RealNodeStage implements DaemonStage {
  public readonly signal = new AbortController().signal;
  /** Each ends a process of the drill that belongs to the cluster. */
  public readonly atLoss: (() => unknown)[] = [];
  public client: ApiClient;
  /** The administrator's kubeconfig, for `KUBECONFIG`. */
  public readonly kubeconfigFile: string;

  private constructor(
    private readonly options: RealNodeOptions,
    public controlPlane: ControlPlane,
    /** Every image trusts it. It signs the certificates of the drill's own servers. */
    public readonly authority: Authority,
    public readonly nodes: readonly [RealNode, ...RealNode[]],
  ) {
    this.client = ApiClient.fromKubeconfig(controlPlane.kubeconfig);
    this.kubeconfigFile = controlPlane.adminKubeconfig;
  }

  /** Call it through `runOnRealNode`, which provides the namespaces and the cgroups. */
  public static async open(
    options: RealNodeOptions,
    cgroups: readonly Cgroup[],
  ): Promise<RealNodeStage> {
    const { nodes: wanted = oneNode, podMtuBytes } = options;
    const nodeCount = wanted.length;
    mkdirSync(nodesDirectory);
    await createBridge(nodeCount);
    const [secrets, other] = await Promise.all([newSecrets(), newSecrets()]);
    const [controlPlane] = await Promise.all([startControlPlane(secrets), unpackSystem()]);
    const nodes: RealNode[] = [];
    await registerNodes(options, controlPlane);
    for (const [index, { name }] of wanted.entries()) {
      const credentials = await nodeCredentials(name, secrets, controlPlane);
      nodes.push(
        await RealNode.create({ name, index, nodeCount, podMtuBytes, cgroups, credentials }),
      );
    }
    const authority = new Authority(other.k8s);
    return new RealNodeStage(options, controlPlane, authority, nodes as [RealNode]);
  }

  /** Boots the nodes, and waits until each runs its pod of CoreDNS. */
  public async start(): Promise<void> {
    const { images, importsImagesLater } = this.options;
    await Promise.all(this.nodes.map((node) => node.start()));
    for (const image of [...systemImages, ...(importsImagesLater ? [] : images)]) {
      await this.importImage(image);
    }
    void this.#provisionVolumes();
    await this.#startDns();
  }

  public async importImage(image: Image): Promise<void> {
    const layout = await assemble(image, this.authority.certificatePem, nodesDirectory);
    await Promise.all(this.nodes.map((node) => node.importImage(layout)));
  }

  /** Frees the memory of an image that no pod uses. */
  public async removeImage({ name }: Image): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.removeImage(fullName(name))));
  }

  /** Kills the cluster, and starts an empty one with other authorities. The nodes keep their images, and the files of volumes. */
  public async replaceCluster(): Promise<void> {
    await Promise.all([
      ...this.atLoss.splice(0).map((end) => end()),
      ...this.nodes.map((node) => node.kill()),
    ]);
    await this.controlPlane.stop();
    const secrets = await newSecrets();
    this.controlPlane = await startControlPlane(secrets);
    this.client.close();
    this.client = ApiClient.fromKubeconfig(this.controlPlane.kubeconfig);
    await registerNodes(this.options, this.controlPlane);
    for (const node of this.nodes) {
      const files = await nodeCredentials(node.name, secrets, this.controlPlane);
      for (const [file, text] of Object.entries(files))
        writeFileSync(path.join(node.directory, file), text);
      rmSync(path.join(node.directory, "var/lib/kubelet"), { recursive: true });
      await node.start();
    }
    await this.#startDns();
  }

  async #startDns(): Promise<void> {
    const { hostnames = [], stack } = this.options;
    const marks = stack === undefined ? [] : [markOf(stack)];
    for (const object of [storageClass, ...marks, ...clusterDns(hostnames)]) {
      await this.client.apply(object, { manager });
    }

    const hasDns = async (): Promise<boolean> =>
      (await this.pods("kube-system")).filter(isReady).length === this.nodes.length;
    if ((await until(hasDns, readySeconds)) === undefined) {
      throw new Error(`the nodes run no pod after ${readySeconds} s`);
    }
  }

  async #provisionVolumes(): Promise<never> {
    for (;;) {
      await provision(this.client, this.nodes).catch((error: unknown) => {
        if (!(error instanceof UnreachableError)) console.error(error);
      });
      await seconds(1);
    }
  }

  /** Adapts rendered objects, and creates or updates them. It does not wait for pods. */
  public async apply(objects: readonly JsonObject[], vault?: Adaptation["vault"]): Promise<void> {
    const adapted = await adapt(objects, {
      images: this.options.images.map(({ name }) => name),
      authority: this.authority,
      keepsPlacement: this.options.nodes !== undefined,
      vault,
    });
    const rank = ({ kind }: ApiObject): number => (firstKinds.has(kind) ? 0 : 1);
    for (const object of adapted.toSorted((a, b) => rank(a) - rank(b))) {
      await this.client.awaitKind(object.apiVersion, object.kind);
      await this.client.apply(object, { manager, takesOver: true });
    }
  }

  public pods(namespace: string, labelSelector = ""): Promise<readonly ApiObject[]> {
    return this.client.list("v1", "Pod", { namespace, labelSelector });
  }

  /** @returns the standard output @throws Error if kubectl fails */
  public kubectl(...args: readonly string[]): Promise<string> {
    return outputOf(programOf("kubectl"), args, { env: this.#kubectlVariables });
  }

  /** Makes this cluster that of the stack `drill` in a project, as `hybrid up` does. */
  public giveKeys(project: string): void {
    mkdirSync(path.join(project, "keys"), { recursive: true });
    cpSync(this.kubeconfigFile, path.join(project, credentialsFile("drill", "kubeconfig")));
  }

  /** kubectl writes its cache to the home directory. */
  get #kubectlVariables(): NodeJS.ProcessEnv {
    return { KUBECONFIG: this.kubeconfigFile, HOME: nodesDirectory };
  }

  /** The files of a claim. Their owners are those of the pod, plus `rootId` of its node. */
  public async claimDirectory(namespace: string, name: string): Promise<string> {
    const kind = "PersistentVolumeClaim";
    const claim = await this.client.get({ apiVersion: "v1", kind, namespace, name });
    if (claim === undefined) throw new Error(`claim ${namespace}/${name}: does not exist`);
    return directoryOf(claim, this.nodes);
  }

  /** Pods, warnings, and the last lines of the logs of the nodes and of all containers. */
  public async diagnosis(): Promise<string> {
    const script = `"$0" get nodes; "$0" get pods -A -o wide; "$0" get events -A --field-selector type=Warning
      for log in nodes/*/var/log/*.log; do echo "==> $log"; grep -Ev '^I[0-9]|level=info' "$log" | tail -n 8; done
      tail -n 12 nodes/*/var/log/pods/*/*/*.log | cut -c 1-800`;
    const env = { ...process.env, ...this.#kubectlVariables };
    return (await run("sh", ["-c", script, programOf("kubectl")], { cwd: nodesDirectory, env }))
      .output;
  }

  /** Copies the logs of the control plane, the nodes and their containers. */
  public keepLogs(directory: string): void {
    const options = { recursive: true, filter: (file: string) => !file.endsWith("/containers") };
    cpSync(path.join(nodesDirectory, "control-plane", "log"), directory, options);
    for (const node of this.nodes) {
      cpSync(path.join(node.directory, "var", "log"), path.join(directory, node.name), options);
    }
  }
}
