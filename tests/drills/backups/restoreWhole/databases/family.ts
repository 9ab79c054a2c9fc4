import { randomUUID } from "node:crypto";
import { rmSync } from "node:fs";
import { parse } from "yaml";
import { localRemote } from "../../../../../cli/backups/state/settings";
import { type Json, objectsAt } from "../../../../../base/json";
import { sharesNamespace } from "../../../../../config/sections/sharedStorage";
import { sharedClaimName } from "../../../../../config/model/storage/sharedVolume";
import { databaseNameOf } from "../../../../../platform/features/postgres/databases";
import { isRealPod } from "../../../../../lab/nodes/realPods";
import { screensStackFile } from "../../../../support/quotedScreens";
import { burnHome, deployFirst, type Estate, initStack } from "../../../grounds/cluster/estate";
import { app } from "../../../grounds/cluster/home";
import type { FaultyProxy } from "../../../grounds/daemons/volumes/faultyProxy";
import { idleCron } from "../../../grounds/idleCron";
import type { DrillContext } from "../../../harness/drill";
import { type Conversation, requireEnd } from "../../../harness/hybrid";
import { type Owner, stack, type Typed } from "../../../harness/owner";
import { differences, type Files, filesIn, fill } from "../files";
import type { HomeNode } from "../node";
import type { RealVault } from "../vault";
import type { Operator } from "./operator";

/** The cluster of each application with a database. `tasks` has no files, and `gallery` has them on a share. */
export const clusters = {
  immich: "immich-db",
  gallery: "gallery-db",
  notes: "postgres",
  tasks: "postgres",
} as const;
export type User = keyof typeof clusters;
export const users = Object.keys(clusters) as readonly User[];

const appsOfScreens = (): readonly Json[] =>
  objectsAt(parse(screensStackFile()) as Json, "config", "hybrid:apps");

const volumes = { "/data": 1 };
const moreApps = [
  app("gallery", { database: { site: "home" }, shared: { "/photos": "photos" } }),
  app("notes", { database: "postgres", volumes }),
  app("tasks", { database: "postgres" }),
];

export interface Ground extends Estate {
  readonly node: HomeNode;
  readonly operator: Operator;
  readonly vault: RealVault | undefined;
  readonly proxy: FaultyProxy;
  readonly endpoint: string;
}

/** Immich, Vaultwarden and some more applications on one VM, with their data. */
export class Family {
  public context: DrillContext;
  public owner: Owner;
  readonly #files = new Map<string, Files>();
  readonly #secret = randomUUID();
  readonly #nas: { readonly server: string; readonly path: string };

  public constructor(public readonly ground: Ground) {
    [this.context, this.owner] = [ground.context, ground.newLaptop()];
    this.#nas = { server: new URL(ground.endpoint).hostname, path: "/tank" };
  }

  /** The first application is `removed`. Each database has 200 rows at the time of the files, and 500 in the end. */
  public async deploy(): Promise<void> {
    const { context, ground, owner } = this;
    const apps = [app("removed", { volumes }), ...appsOfScreens(), ...moreApps];
    const sections = { apps, sharedStorage: { ...this.#nas, backup: true } };
    await initStack(ground, owner, { shape: "one-vm", sections, endpoint: ground.endpoint });
    owner.edit((file) => {
      file.setIn(["config", "hybrid:nodes", 0, "memoryMiB"], 16_384);
      file.setIn(["config", "hybrid:backup", "cron"], idleCron);
    });
    await deployFirst({ ...ground, context }, owner);
    await ground.vault?.write("wiki", this.#secret);
    for (const name of ["immich", "vaultwarden", "notes", "removed", sharesNamespace]) {
      const disk = await this.mounted(name);
      await fill(disk, 1_000, 0);
      if (name !== "removed") this.#files.set(name, filesIn(disk));
    }
    for (const name of users) await this.sql(name, "CREATE TABLE rows (id serial PRIMARY KEY)");
    await this.sql(
      "immich",
      "ALTER TABLE rows ADD v vector(1) DEFAULT '[1]'; CREATE INDEX ON rows USING hnsw (v vector_l2_ops)",
    );
    for (let batch = 0; batch < 2; batch += 1) await this.addRows();
    requireEnd(context, await this.hybrid("backup"), 0);
    // As by the default schedules, the last base backup is later than the files.
    requireEnd(context, await this.hybrid("postgres backup"), 0);
    for (let batch = 0; batch < 3; batch += 1) await this.addRows();
  }

  /** The disk of an application, as its pod gets it. */
  public async mounted(name: string): Promise<string> {
    const [pod] = await this.#podsOf(name);
    return pod ? this.ground.node.mount(pod, "data") : this.#diskOf(name);
  }

  /** Types a command, and prints its output. */
  public async hybrid(line: string, conversation?: Conversation): Promise<Typed> {
    const end = await this.owner.hybrid(line.split(" "), {
      timeoutSeconds: 1_800,
      ...conversation,
    });
    this.context.measure(
      `hybrid ${line}`,
      `exit code ${end.code}\n${end.output.replaceAll(/^/gm, "    | ")}`,
    );
    return end;
  }

  /** As the application's user. */
  public sql(name: User, statements: string): Promise<string> {
    const database = databaseNameOf(name);
    return this.ground.operator
      .instance(clusters[name])
      .sql(`SET ROLE ${database}; ${statements}`, database);
  }

  /** Adds 100 rows to each database, and archives them in a segment of their own. */
  public async addRows(names = users): Promise<void> {
    for (const name of names)
      await this.sql(name, "INSERT INTO rows SELECT FROM generate_series(1, 100)");
    await Promise.all(this.ground.operator.instances.map((one) => one.archiveSegment()));
  }

  public async checkRows(expected: Partial<Record<User, number>>): Promise<void> {
    for (const name of users.filter((one) => one in expected))
      this.context.check(
        `rows of ${name}`,
        Number(await this.sql(name, "SELECT count(*) FROM rows")),
        expected[name],
      );
  }

  /** @param isExportLost otherwise no file is written to the share */
  public async checkOtherData(isExportLost: boolean): Promise<void> {
    for (const [name, files] of this.#files) {
      const lacks = differences(filesIn(await this.#diskOf(name)), files);
      if (name === sharesNamespace && !isExportLost)
        this.context.check("the share is written", lacks.length === 0, false);
      else this.context.check(`files of ${name}`, lacks, []);
    }
    await this.context.eventually("the secret in Vault", this.#secret, async () =>
      this.ground.vault?.read("wiki"),
    );
  }

  /** Those of some applications that have a pod. */
  public async running(...names: readonly string[]): Promise<readonly string[]> {
    const pods = await Promise.all(names.map((name) => this.#podsOf(name)));
    return names.filter((_, index) => pods[index]?.length);
  }

  /** The files in the archives of PostgreSQL. */
  public archived(folder = ""): Promise<readonly string[]> {
    return this.ground.bucket.keys(`${stack}/postgres/${folder}`);
  }

  /** Destroys the VM and the laptop. @returns the first command on the next laptop */
  public async burn(): Promise<string> {
    const { node, operator, newLaptop, sheet } = this.ground;
    burnHome(this.ground);
    await this.context.eventually(
      "a cluster is left",
      false,
      () => node.hasCluster || operator.instances.length > 0,
    );
    rmSync(localRemote(this.owner.project), { recursive: true, force: true });
    this.owner = newLaptop();
    operator.recovered.length = 0;
    return `restore ${sheet} --lost home`;
  }

  #diskOf(name: string): Promise<string> {
    return this.ground.node.disk(
      name,
      name === sharesNamespace ? sharedClaimName(this.#nas) : "data",
    );
  }

  async #podsOf(name: string) {
    return (await this.ground.node.list("Pod", name)).filter((pod) => !isRealPod(pod));
  }
}
