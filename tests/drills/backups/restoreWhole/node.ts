import {
  chmodSync,
  existsSync,
  mkdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { basename } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { hostsOf } from "../../../../cli/deploy/nodes/volumes";
import { findNamed, namespaceOf } from "../../../../cli/stack/cluster/objects";
import { admittedConfigMap } from "../../../../platform/backups/components/names";
import {
  shareDirectory,
  shareLinks,
  shareMountPoint,
} from "../../../../config/model/storage/machineShares";
import { repositoryUrl } from "../../../../platform/backups/model/server";
import { backupNamespace } from "../../../../config/model/backups/volumeServers";
import { type JsonObject, numberAt, objectAt, textAt } from "../../../../base/json";
import { machineVolume } from "../../../../config/model/storage/volumeClasses";
import { sharedStorageClass } from "../../../../config/sections/sharedStorage";
import { archiveHost } from "../../../../platform/features/postgres/backups";
import { machineOfNode, mountsOf, volumesLabel } from "../../../../simulation/own/disks";
import { labelled, ownMachineId } from "../../../../simulation/own/machines";
import { recordsOf } from "../../../../simulation/talos/records";
import type { Store } from "../../../../simulation/store";
import { run } from "../../grounds/daemons/command";
import { localHosts, podDirectory } from "../../grounds/daemons/container";
import { ApiClient } from "../../../../lab/kubernetes/apiClient";
import { type ApiObject, uidOf } from "../../../../lab/kubernetes/apiObject";
import { runControllers } from "../../../../lab/kubernetes/controllers";
import { machineDirectoryOf } from "../../../../lab/kubernetes/volumes";
import { WatchedClient } from "../../../../lab/kubernetes/watchedClient";
import type { Lab } from "../../../../lab/lab";
import { isRealPod, realPodsFile } from "../../../../lab/nodes/realPods";
import { readStatus } from "../../../../lab/supervisor/status";
import {
  configMapDirectory,
  type MorePods,
  project,
  realPods,
  serveLogs,
} from "../../grounds/daemons/volumes/kubelet";

const disks = `${podDirectory}/disks`;

/** The directory of a volume on an existing machine. It lasts as long as its partition. */
function directoryOn(world: Store, node: string, name: string): string {
  const own = machineOfNode(world, node);
  const { uuid = "", directories = [] } = (own && labelled(own, volumesLabel)) ?? {};
  if (!directories.includes(name)) throw new Error(`${node}: has no directory ${name}`);
  const directory = `${podDirectory}/partitions/${uuid}/${name}`;
  // As the provisioner creates it.
  if (mkdirSync(directory, { recursive: true }) !== undefined) chmodSync(directory, 0o777);
  return directory;
}

/** The directory behind the link of a share. It lasts as long as its file system. @throws Error unless that is mounted */
function shareOn(world: Store, node: string, link: string): string {
  const [name = "", place = ""] = basename(link).split(".");
  const share = { name, ...(place !== machineVolume && { filesystem: place }) };
  const own = machineOfNode(world, node);
  const { running } = (own && recordsOf(world).machines.get(ownMachineId(own))) ?? {};
  const mount =
    own && mountsOf(own, running).find(({ target }) => target === shareMountPoint(share));
  if (mount === undefined) throw new Error(`${node}: ${link} is not a directory`);
  const below = shareDirectory(share).slice(mount.target.length);
  const directory = `${podDirectory}/partitions/${mount.partition.uuid}${below}`;
  if (mkdirSync(directory, { recursive: true }) !== undefined) chmodSync(directory, 0o777);
  return directory;
}

/** The files of a vendor's disk. A copy of that disk has another handle. */
export const directoryOfDisk = (handle: string): string =>
  `${disks}/${handle.replaceAll("/", "_")}`;

/** The directory of a claim's PersistentVolume. A new disk is as ext4 leaves it. */
async function diskOf(
  world: Store,
  client: ApiClient,
  namespace: string,
  name: string,
): Promise<string> {
  const claim = await client.get({
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    namespace,
    name,
  });
  const volume = textAt(claim, "spec", "volumeName");
  if (volume === "") throw new Error(`${namespace}/${name}: has no volume`);
  const object = await client.get({ apiVersion: "v1", kind: "PersistentVolume", name: volume });
  const [own, link] = [machineDirectoryOf(object), textAt(object, "spec", "hostPath", "path")];
  if (link.startsWith(shareLinks)) return shareOn(world, hostsOf(objectAt(object))[0] ?? "", link);
  if (own) return directoryOn(world, own.node, own.name);
  const directory = directoryOfDisk(textAt(object, "spec", "csi", "volumeHandle") || volume);
  mkdirSync(directory, { recursive: true, mode: 0o755 });
  if (textAt(claim, "spec", "storageClassName") === sharedStorageClass) chmodSync(directory, 0o777);
  else mkdirSync(`${directory}/lost+found`, { recursive: true, mode: 0o700 });
  return directory;
}

/** Gives a volume to the `fsGroup` of a pod, as a kubelet does. */
async function applyGroup(disk: string, pod: ApiObject): Promise<void> {
  const security = objectAt(pod, "spec", "securityContext");
  if (!("fsGroup" in security)) return;
  const [group, { gid, mode }] = [numberAt(security, "fsGroup"), statSync(disk)];
  const isMatch = gid === group && (mode & 0o2770) === 0o2770;
  if (isMatch && security["fsGroupChangePolicy"] === "OnRootMismatch") return;
  const script =
    'chgrp -hR $1 "$2"; chmod -R ug+rw "$2"; find "$2" -type d -exec chmod ug+x,g+s {} +';
  await run("sh", ["-ec", script, "sh", String(group), disk]);
}

async function objectsIn(client: ApiClient, namespace: string): Promise<readonly JsonObject[]> {
  const secrets = (await client.list("v1", "Secret", { namespace })).map(({ data, ...secret }) => {
    const decoded = Object.keys(objectAt(data)).map(
      (key) => [key, Buffer.from(textAt(data, key), "base64").toString()] as const,
    );
    return { ...secret, stringData: Object.fromEntries(decoded) };
  });
  return [...secrets, ...(await client.list("v1", "ConfigMap", { namespace }))];
}

/** Runs the real pods of each cluster that a lab has in its life, at home. The disks of VMs are lost with their cluster. */
export class HomeNode {
  /** The pods whose log a client has read. */
  public readonly readLogs = new Set<string>();
  /** Called once for each simulated pod, when it has a node. */
  public onStart: (pod: ApiObject) => Promise<void> = () => Promise.resolve();
  /** Called once for each cluster. */
  public morePods: ((client: ApiClient, kubeconfig: string) => MorePods) | undefined;
  /** Whether the server of PostgreSQL's archive really runs. Set it before the first cluster. */
  public hasArchiveServer = false;
  #cluster: { readonly client: WatchedClient; readonly power: AbortController } | undefined;

  private constructor(private readonly lab: Lab) {}

  /** Must precede the first cluster, within the namespaces of `runInside`. */
  public static async start(lab: Lab): Promise<HomeNode> {
    const [node, { directory }] = [new HomeNode(lab), lab];
    mkdirSync(directory, { recursive: true });
    writeFileSync(realPodsFile(directory), "");
    const server = new URL(repositoryUrl("", "home").replace("rest:", "")).hostname;
    await serveLogs(await localHosts([server, archiveHost]), "0.0.0.0", (pod) =>
      node.readLogs.add(pod),
    );
    void node.#followClusters();
    return node;
  }

  public get hasCluster(): boolean {
    return this.#cluster !== undefined;
  }

  /** From memory. Empty without a cluster. */
  public async list(kind: string, namespace?: string, apiVersion = "v1") {
    return (await this.#cluster?.client.list(apiVersion, kind, { namespace })) ?? [];
  }

  /** The directory of a claim, as a pod of its namespace gets it. */
  public async mount(pod: ApiObject, claim: string): Promise<string> {
    const disk = await this.disk(namespaceOf(pod), claim);
    // A kubelet does not change the files of a share.
    if (!claim.startsWith("shared-")) await applyGroup(disk, pod);
    return disk;
  }

  /** @throws Error if the claim has no volume */
  public async disk(namespace: string, claim: string): Promise<string> {
    if (this.#cluster === undefined) throw new Error("the lab has no cluster");
    return diskOf(this.lab.world, this.#cluster.client, namespace, claim);
  }

  async #followClusters(): Promise<void> {
    for (;;) {
      const { phase, adminKubeconfig = "" } = readStatus(this.lab.directory) ?? {};
      if (phase === "ready" && !this.#cluster && existsSync(adminKubeconfig))
        this.#join(readFileSync(adminKubeconfig, "utf8"));
      if (phase !== "ready" && this.#cluster) {
        this.#cluster.power.abort();
        await sleep(1_000);
        rmSync(disks, { recursive: true, force: true });
        this.#cluster = undefined;
      }
      await sleep(500);
    }
  }

  #join(kubeconfig: string): void {
    const [client, power] = [WatchedClient.fromKubeconfig(kubeconfig), new AbortController()];
    this.#cluster = { client, power };
    // A watch can lag behind the pod that needs a new Secret.
    const direct = ApiClient.fromKubeconfig(kubeconfig);
    power.signal.addEventListener("abort", () => {
      for (const one of [client, direct]) one.close();
    });
    const sources = {
      objectsIn: (namespace: string) => objectsIn(direct, namespace),
      mountClaim: (pod: ApiObject, claim: string) => this.mount(pod, claim),
      hasArchiveServer: this.hasArchiveServer,
      more: this.morePods?.(direct, kubeconfig),
    };
    let admitted: JsonObject | undefined;
    const seen = new Set<string>();
    const reconcile = async (): Promise<void> => {
      const configMaps = await client.list("v1", "ConfigMap", { namespace: backupNamespace });
      const current = findNamed(configMaps, admittedConfigMap);
      if (current !== admitted) project(configMapDirectory(admittedConfigMap), current);
      admitted = current;
      for (const pod of await client.list("v1", "Pod")) {
        if (isRealPod(pod) || textAt(pod, "spec", "nodeName") === "" || seen.has(uidOf(pod)))
          continue;
        seen.add(uidOf(pod));
        await this.onStart(pod);
      }
    };
    const controllers = [realPods(client, sources, power.signal), { name: "starts", reconcile }];
    const say = (event: string): void => {
      if (!power.signal.aborted) console.error(event);
    };
    void runControllers(client, controllers, { signal: power.signal, say });
  }
}
