import { randomBytes } from "node:crypto";
import { chmodSync, chownSync, rmSync, writeFileSync } from "node:fs";
import {
  findNamed,
  isDeleted,
  nameOf,
  namespaceOf,
} from "../../../../../cli/stack/cluster/objects";
import { diskOfHandle } from "../../../../../cli/stack/vendors/attachedDisks";
import { isReady } from "../../../../../components/shared/kubernetes/readiness";
import { textAt } from "../../../../../base/json";
import { serverName } from "../../../../../platform/backups/model/server";
import { backupNamespace } from "../../../../../config/model/backups/volumeServers";
import { databaseNameOf } from "../../../../../platform/features/postgres/databases";
import type { ApiObject } from "../../../../../lab/kubernetes/apiObject";
import { isRealPod } from "../../../../../lab/nodes/realPods";
import { ProxmoxCluster } from "../../../../../simulation/proxmox/cluster";
import type { Volume } from "../../../../../simulation/proxmox/objects";
import { findVolume, keyOf } from "../../../../../simulation/proxmox/volumes";
import { deployFirst, type Estate, initStack } from "../../../grounds/cluster/estate";
import { app } from "../../../grounds/cluster/home";
import { idleCron } from "../../../grounds/idleCron";
import type { DrillContext } from "../../../harness/drill";
import { type Conversation, requireEnd } from "../../../harness/hybrid";
import type { Owner, Typed } from "../../../harness/owner";
import { addPlacesForCopies } from "../../restore/markedDisks";
import type { Operator } from "../databases/operator";
import { type Files, filesIn, fill } from "../files";
import { folderOf } from "../home";
import type { HomeNode } from "../node";

export const name = "notes";
/** An application on the control plane, which only the rounds with a silent worker touch. */
export const neighbour = "diary";
export const worker = { name: "main-home-1", vmId: 250 } as const;
export const user = 1_000;

export interface Data {
  readonly files: Files;
  readonly rows: string;
}

/** What a backup has saved. */
export interface Saved extends Data {
  readonly id: string;
  /** Its new objects in the bucket. */
  readonly keys: readonly string[];
}

/** One application with a volume and a database, on the worker of two VMs. */
export class Notes {
  public readonly owner: Owner;
  /** The files that each new pod has found. */
  public readonly starts: Files[] = [];
  public readonly proxmox: ProxmoxCluster;
  /** What the only backup of the neighbour has. */
  public savedOfNeighbour: Files = {};

  public constructor(
    public readonly estate: Estate,
    public readonly node: HomeNode,
    private readonly operator: Operator,
  ) {
    this.owner = estate.newLaptop();
    this.proxmox = new ProxmoxCluster(estate.context.stage.lab.world);
  }

  public async deploy(): Promise<void> {
    const { estate, owner, node } = this;
    node.onStart = async (pod) => {
      if (namespaceOf(pod) !== name) return;
      // No pod starts without its disks.
      const lacksDisk = (await this.disksOf(name)).length < (await this.handlesOf(name)).length;
      if (!lacksDisk) this.starts.push(filesIn(await node.mount(pod, "data")));
    };
    const { world, networks } = estate.context.stage.lab;
    const volumes = { "/data": 1 };
    const apps = [
      app(name, { volumes, database: { site: "home" }, node: worker.name }),
      app(neighbour, { volumes, node: "main-home-0" }),
    ];
    await initStack(estate, owner, { shape: "one-vm", sections: { apps } });
    owner.edit((file) => {
      file.setIn(["config", "hybrid:nodes", 0, "memoryMiB"], 16_384);
      const place = { site: "home", role: "worker", address: `${networks.homePrefix}.50` };
      file.addIn(["config", "hybrid:nodes"], { ...worker, ...place, cores: 4, memoryMiB: 8_192 });
      file.setIn(["config", "hybrid:backup", "cron"], idleCron);
    });
    await deployFirst(estate, owner);
    await this.#sql("CREATE TABLE rows (marker text)");
    addPlacesForCopies(world);
    for (const pod of await this.pods(neighbour))
      await fill(await node.mount(pod, "data"), user, 0);
    requireEnd(estate.context, await this.hybrid(`backup ${neighbour}`), 0);
    this.savedOfNeighbour = await this.filesOfNeighbour();
  }

  public async hybrid(line: string, conversation?: Conversation): Promise<Typed> {
    return this.owner.hybrid(line.trim().split(" "), { timeoutSeconds: 1_800, ...conversation });
  }

  public async pods(namespace = name): Promise<readonly ApiObject[]> {
    return (await this.node.list("Pod", namespace)).filter(
      (pod) => !isRealPod(pod) && !isDeleted(pod),
    );
  }

  /** Kubernetes moves it from a node that is not ready. */
  public async hasBackupServer(): Promise<boolean> {
    return (await this.node.list("Pod", backupNamespace)).some(
      (pod) => nameOf(pod).startsWith(serverName("home")) && isReady(pod) && !isDeleted(pod),
    );
  }

  /** Of its first volume. */
  public directory(): Promise<string> {
    return this.node.disk(name, "data");
  }

  public async filesOfNeighbour(): Promise<Files> {
    return filesIn(await this.node.disk(neighbour, "data"));
  }

  /** Of the claims of a namespace. */
  public async handlesOf(namespace: string): Promise<readonly string[]> {
    const volumes = await this.node.list("PersistentVolume");
    return (await this.node.list("PersistentVolumeClaim", namespace))
      .map((claim) => findNamed(volumes, textAt(claim, "spec", "volumeName")))
      .map((volume) => textAt(volume, "spec", "csi", "volumeHandle"))
      .filter(Boolean)
      .toSorted();
  }

  /** Those of its handles that Proxmox has. */
  public async disksOf(namespace: string): Promise<readonly Volume[]> {
    const handles = await this.handlesOf(namespace);
    return handles.flatMap((handle) => findVolume(this.proxmox, diskOfHandle(handle)) ?? []);
  }

  public async data(): Promise<Data> {
    const rows = await this.#sql("SELECT string_agg(marker, ' ' ORDER BY marker) FROM rows");
    return { files: filesIn(await this.node.disk(name, "data")), rows };
  }

  /** Adds a file and a row with a new marker, and waits until the row is archived. */
  public async write(): Promise<void> {
    const marker = randomBytes(4).toString("hex");
    const file = `${await this.node.disk(name, "data")}/${marker}`;
    writeFileSync(file, randomBytes(2 ** 16));
    chownSync(file, user, user);
    chmodSync(file, 0o660);
    await this.#sql(`INSERT INTO rows VALUES ('${marker}')`);
    await this.operator.instance(`${name}-db`).archiveSegment();
  }

  /** Writes, and runs `hybrid backup`. @param fails a file is unreadable meanwhile, as on a dying disk */
  public async backUp(context: DrillContext, fails = false): Promise<Saved> {
    const stored = (): Promise<readonly string[]> => this.estate.bucket.keys(folderOf(name));
    await this.write();
    const [before, unreadable] = [
      await stored(),
      `${await this.node.disk(name, "data")}/unreadable`,
    ];
    if (fails) writeFileSync(unreadable, "lost", { mode: 0 });
    requireEnd(context, await this.hybrid(`backup ${name}`), Number(fails));
    rmSync(unreadable, { force: true });
    const keys = (await stored()).filter((key) => !before.includes(key));
    const [, id = ""] = /snapshots\/(\w{8})/.exec(keys.join()) ?? [];
    return { ...(await this.data()), id, keys };
  }

  /** Deletes the disks of a namespace at Proxmox. */
  public async lose(namespace: string): Promise<void> {
    for (const disk of await this.disksOf(namespace))
      this.proxmox.objects("volume").remove(keyOf(disk));
  }

  #sql(statement: string): Promise<string> {
    const database = databaseNameOf(name);
    return this.operator.instance(`${name}-db`).sql(`SET ROLE ${database}; ${statement}`, database);
  }
}
