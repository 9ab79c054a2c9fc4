import { appendFileSync, rmSync } from "node:fs";
import { localRemote } from "../../../../cli/backups/state/settings";
import { namespaceOf } from "../../../../cli/stack/cluster/objects";
import { repositoryPath } from "../../../../platform/backups/model/server";
import { type JsonObject, textAt } from "../../../../base/json";
import { until } from "../../grounds/daemons/command";
import { app } from "../../grounds/cluster/home";
import { type Owner, stack } from "../../harness/owner";
import type { ApiObject } from "../../../../lab/kubernetes/apiObject";
import { isRealPod } from "../../../../lab/nodes/realPods";
import { burnHome, deployFirst, type Estate, initStack } from "../../grounds/cluster/estate";
import { idleCron } from "../../grounds/idleCron";
import { type Conversation, requireEnd } from "../../harness/hybrid";
import { RestoreCommand } from "./command";
import { differences, type Files, filesIn, fill, makePrivate } from "./files";
import type { Line } from "./line";
import type { HomeNode } from "./node";

const volumes = { "/data": 1 };
const claim = "data";
const cloudUser = 33;
const entries: Readonly<Record<string, JsonObject>> = {
  cloud: {
    volumes,
    user: 0,
    podSecurity: "baseline",
    containers: [{ name: "worker", user: cloudUser, command: ["sleep", "1d"] }],
  },
  mail: { volumes },
  notes: { volumes },
  photos: { volumes },
  web: {},
  wiki: { volumes },
};
export const apps: readonly string[] = Object.keys(entries);
export const withData: readonly string[] = apps.filter((name) => name !== "web");

export const folderOf = (name: string): string =>
  `${repositoryPath({ prefix: `${stack}/volumes` }, name)}/`;

/** What the scenarios share. */
export interface Ground extends Estate {
  readonly node: HomeNode;
  readonly line: Line;
}

/** What the owner had before the loss. */
export interface Saved {
  readonly files: ReadonlyMap<string, Files>;
  /** The size of each repository. */
  readonly bytes: ReadonlyMap<string, number>;
  /** The key of the later one of the two snapshots of the wiki. */
  readonly newestOfWiki: string;
}

const podsOf = async (node: HomeNode, name: string): Promise<readonly ApiObject[]> =>
  (await node.list("Pod", name)).filter((pod) => !isRealPod(pod));

/** Runs `hybrid init`, `hybrid up` and `hybrid backup` for one VM, whose applications write their files. */
export async function deployAndBackUp(ground: Ground, owner = ground.newLaptop()): Promise<Saved> {
  const { context, node, line, bucket } = ground;
  await context.step("'hybrid up' on one VM", async () => {
    const sections = { apps: Object.entries(entries).map(([name, more]) => app(name, more)) };
    await initStack(ground, owner, { shape: "one-vm", sections, endpoint: line.endpoint });
    owner.edit((file) => {
      file.setIn(["config", "hybrid:backup", "cron"], idleCron);
    });
    await deployFirst(ground, owner);
  });
  return context.step("'hybrid backup'", async () => {
    for (const name of withData) {
      const [pod] = await podsOf(node, name);
      if (pod === undefined) throw new Error(`${name}: has no pod`);
      const volume = await node.mount(pod, claim);
      await fill(volume, name === "cloud" ? cloudUser : 1_000, name === "photos" ? 24 : 0);
      if (name === "cloud") makePrivate(volume, cloudUser);
    }
    const snapshots = (): Promise<readonly string[]> => bucket.keys(`${folderOf("wiki")}snapshots`);
    requireEnd(context, await owner.hybrid(["backup", "wiki"]), 0);
    const older = await snapshots();
    appendFileSync(`${await node.disk("wiki", claim)}/page one.txt`, "a later edit\n");
    requireEnd(context, await owner.hybrid(["backup"]), 0);
    const [newestOfWiki = ""] = (await snapshots()).filter((key) => !older.includes(key));
    const [files, bytes] = [new Map<string, Files>(), new Map<string, number>()];
    for (const name of withData) {
      files.set(name, filesIn(await node.disk(name, claim)));
      const keys = await bucket.keys(folderOf(name));
      const objects = await Promise.all(keys.map((key) => bucket.request("GET", key)));
      bytes.set(name, Buffer.concat(objects).length);
    }
    // The laptop burns too.
    rmSync(localRemote(owner.project), { recursive: true });
    return { files, bytes, newestOfWiki };
  });
}

/** One loss of the VM with its disks, and what the cluster shows afterwards. */
export class LostHome {
  readonly #commands: RestoreCommand[] = [];
  /** The applications that have got a pod while their files differed from the backup. */
  readonly #startedEarly = new Set<string>();

  public constructor(
    public readonly ground: Ground,
    public readonly saved: Saved,
  ) {}

  public async burn(): Promise<void> {
    const { context, node, line } = this.ground;
    burnHome(this.ground);
    await context.eventually("a cluster is left", false, () => node.hasCluster);
    line.reset();
    node.onStart = async (pod) => {
      const name = namespaceOf(pod);
      if (!withData.includes(name)) return;
      await node.mount(pod, claim);
      if ((await this.differences(name)).length > 0) this.#startedEarly.add(name);
    };
  }

  /** Starts `hybrid restore`. */
  public restore(owner: Owner, args: readonly string[], at?: Conversation["at"]): RestoreCommand {
    const command = new RestoreCommand(this.ground.context, owner, args, at);
    this.#commands.push(command);
    return command;
  }

  /** The arguments of the first run on a new laptop. */
  public get fromSheet(): readonly string[] {
    return [this.ground.sheet, "--lost", "home"];
  }

  public async killCommands(): Promise<void> {
    await Promise.all(this.#commands.map((command) => command.kill()));
  }

  public async volumeOf(name: string): Promise<string> {
    return this.ground.node.disk(name, claim);
  }

  /** Between the volume of an application and its backup. */
  public async differences(name: string): Promise<readonly string[]> {
    const seen = await this.volumeOf(name).then(filesIn, () => ({}));
    return differences(seen, this.saved.files.get(name) ?? {});
  }

  /** The applications that have a pod. */
  public async running(): Promise<readonly string[]> {
    const pods = await Promise.all(apps.map((name) => podsOf(this.ground.node, name)));
    return apps.filter((_, index) => pods[index]?.length);
  }

  /** The names of the pods of restic that run for an application. */
  public async workers(name: string): Promise<readonly string[]> {
    return (await this.ground.node.list("Pod", name))
      .filter((pod) => isRealPod(pod) && textAt(pod, "status", "phase") === "Running")
      .map(({ metadata }) => metadata.name);
  }

  /** Checks every file, owner and mode of some applications. */
  public async checkFiles(names: readonly string[]): Promise<void> {
    for (const name of names.filter((one) => withData.includes(one)))
      this.ground.context.check(`the files of ${name}`, await this.differences(name), []);
  }

  /** Checks the end of a run: the exit code 0 with all files back, or 1 with no pod over other files. */
  public async checkOutcome(code: number, allowed: readonly number[] = [0]): Promise<void> {
    const { context } = this.ground;
    context.check(`exit code ${allowed.join(" or ")}`, allowed.includes(code) || code, true);
    if (code === 0) {
      await until(async () => (await this.running()).length === apps.length, 60);
      context.check("applications that run", await this.running(), apps);
    }
    await this.checkFiles(code === 0 ? apps : await this.running());
    context.check("applications that started over other files", [...this.#startedEarly], []);
  }
}

export interface Scenario {
  readonly name: string;
  readonly description: string;
  readonly run: (home: LostHome) => Promise<void>;
}
