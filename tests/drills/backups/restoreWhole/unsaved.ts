import { mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { parse } from "yaml";
import { isRealPod } from "../../../../lab/nodes/realPods";
import { root } from "../../../../base/root";
import { savedClaimName } from "../../../../config/model/storage/sharedVolume";
import { readAccounts, startTransfers } from "../../../support/sqliteAccounts";
import { deployFirst, initStack } from "../../grounds/cluster/estate";
import { app, up } from "../../grounds/cluster/home";
import { onlyMachine } from "../../grounds/cluster/onlyMachine";
import { plainUp, withRelease } from "../../grounds/cluster/release";
import { giveTo } from "../../grounds/daemons/container";
import { postgresImage } from "../../grounds/daemons/volumes/kubelet";
import { idleCron } from "../../grounds/idleCron";
import type { Drill } from "../../harness/drill";
import { checkEnd, fails, requireEnd } from "../../harness/hybrid";
import { type Owner, stack, type Typed } from "../../harness/owner";
import { releaseCommit } from "../../harness/releaseSources";
import { databaseApp, type DatabasePods, databaseUser } from "./databasePods";
import { differences, type Files, filesIn, fill } from "./files";
import type { Ground } from "./home";
import { nodeName, plugIn } from "./machine";

/*
 * What the last release does not save under its defaults: a share without `backup`, SQLite without the key `sqlite`,
 * and PostgreSQL with its volume at a parent directory. The server also mounts the share, so the update changes its pod.
 */

const share = { name: "documents", node: nodeName };
const apps = [
  {
    name: databaseApp,
    image: postgresImage,
    user: databaseUser,
    ports: [5432],
    volumes: { "/var/lib/postgresql": 1 },
    shared: { "/imports": "documents:imports" },
    env: { POSTGRES_USER: "shop" },
    secrets: { POSTGRES_PASSWORD: { generate: 32 } },
  },
  app("notes", { volumes: { "/data": 1 } }),
  app("files", { shared: { "/srv": "documents:papers" } }),
];

const refusal = `would lose the database of '${databaseApp}'`;
const orders = "SELECT count(*), md5(string_agg(item, '' ORDER BY id)) FROM orders";

/** The first match of a pattern in the output of a command. */
function printed({ output }: Typed, pattern: RegExp): string {
  const [, text] = pattern.exec(output) ?? [];
  if (text === undefined) throw new Error(`expected ${String(pattern)} in:\n${output}`);
  return text;
}

class Family {
  public readonly owner: Owner;
  #rows: readonly string[] = [];
  #papers: Files = {};

  public constructor(
    private readonly ground: Ground,
    private readonly database: DatabasePods,
  ) {
    this.owner = ground.newLaptop();
  }

  public async deployRelease(): Promise<void> {
    const { ground, owner } = this;
    plugIn(ground, "eui.000a");
    const { address } = onlyMachine(ground.context.stage.lab.world);
    const sections = { apps, shares: { [share.name]: { node: share.node } } };
    const machine = ["--machine", address, "--disk", "eui.000a"];
    await initStack(ground, owner, { shape: "machine", machine, sections });
    owner.edit((file) => {
      file.setIn(["config", "hybrid:backup", "cron"], idleCron);
    });
    await deployFirst(ground, owner);
  }

  public async showLoss(): Promise<void> {
    const { context } = this.ground;
    await this.database.sql("shop", "CREATE TABLE orders ()");
    requireEnd(context, await this.#hybrid(["app", "restart", databaseApp]), 0);
    const table = await this.database.sql("shop", "SELECT to_regclass('orders')");
    context.check("the table after a restart by the release", table, "");
  }

  /** The second database and the role are not those of the image's variables. */
  public async write(): Promise<void> {
    for (const statement of ["CREATE ROLE clerk", "CREATE DATABASE archive OWNER clerk"])
      await this.database.sql("shop", statement);
    const table = `CREATE TABLE orders AS SELECT id, md5(random()::text) AS item FROM generate_series(1, 5000) id`;
    for (const name of ["shop", "archive"]) await this.database.sql(name, table);
    this.#rows = await this.#readRows();
    const papers = await this.#papersDirectory();
    mkdirSync(papers, { recursive: true });
    await fill(papers, 1_000, 1);
    this.#papers = await this.#readPapers();
  }

  /** @returns the refusal of the finding */
  public async takeRelease(): Promise<Typed> {
    const { ground, owner } = this;
    owner.install(root);
    const end = await this.#hybrid(up(true));
    checkEnd(ground.context, end, fails, "finding: databases-are-on-volumes");
    return end;
  }

  /** Each way of an owner who skips the dump. */
  public async tryWithoutDump(finding: Typed): Promise<void> {
    const { ground, owner, database } = this;
    const pod = await database.pod();
    const undo = owner.edit((file) => {
      const exemptions: unknown = parse(printed(finding, /(- \{ rule: .*\})/));
      file.setIn(["config", "hybrid:policy", "exemptions"], exemptions);
    });
    checkEnd(ground.context, await this.#hybrid(up(true)), fails, refusal);
    undo();
    this.#edit(finding);
    checkEnd(ground.context, await this.#shell(plainUp), fails, refusal, "dump-saved");
    checkEnd(ground.context, await this.#hybrid(["app", "restart", databaseApp]), fails, refusal);
    ground.context.check("the pod", await database.pod(), pod);
    await this.checkData();
  }

  public async followPrintedWay(finding: Typed): Promise<void> {
    const { context } = this.ground;
    const save = printed(finding, /(\(umask 077; .*\))$/m);
    requireEnd(context, await this.#shell(save), 0);
    requireEnd(context, await this.#shell(printed(finding, /(hybrid app dump-saved .*)$/m)), 0);
    const pod = await this.database.pod();
    requireEnd(context, await this.#hybrid(up(true)), 0, `${stack}: deployed`);
    context.check("the pod is new", (await this.database.pod()) !== pod, true);
    checkEnd(context, await this.#shell(save), fails, "exists");
    // A client in the same pod connects at once, and creates its tables.
    await this.database.sql("shop", "CREATE TABLE orders (id int)");
    void this.database.sql("shop", "SELECT pg_sleep(1000)").catch(() => undefined);
    const load = await this.#shell(printed(finding, /(hybrid app shell .* <export\/.*)$/m));
    requireEnd(context, load, 0);
    context.check("errors of the load", load.output.match(/(?<=ERROR: +)\S.*/g), [
      "current user cannot be dropped",
      'role "shop" already exists',
    ]);
    await this.checkData();
    requireEnd(context, await this.#hybrid(["app", "restart", databaseApp]), 0);
    await this.checkData();
  }

  /** Damages all three after a backup under a writer of SQLite. */
  public async backUpAndRestore(): Promise<void> {
    const { context } = this.ground;
    const notes = await this.#mount("notes", "data");
    const file = path.join(notes, "notes");
    const stopWriter = await startTransfers(file, "wal", { accounts: 2_000, pauseSeconds: 0.01 });
    await giveTo(1_000, ...readdirSync(notes).map((name) => path.join(notes, name)));
    const { transfers } = await readAccounts(file);
    const backup = await this.#hybrid(["backup"]).finally(stopWriter);
    checkEnd(context, backup, 0);
    for (const name of readdirSync(notes)) rmSync(path.join(notes, name));
    writeFileSync(file, "damaged");
    await giveTo(1_000, file);
    const papers = await this.#papersDirectory();
    for (const name of ["private", "large"]) rmSync(path.join(papers, name), { recursive: true });
    for (const name of ["shop", "archive"]) await this.database.sql(name, "DELETE FROM orders");
    for (const what of [["notes"], [databaseApp], ["shares", "--volume", savedClaimName(share)]])
      checkEnd(context, await this.#hybrid(["app", "restore", ...what, "--replace"]), 0);
    await this.checkData();
    context.check("the files of SQLite", readdirSync(notes), ["notes"]);
    const restored = await readAccounts(file);
    context.check("the integrity of SQLite, and its sum", restored.state, ["ok", "0"]);
    context.check("it has the earlier transfers", restored.transfers >= transfers, true);
  }

  public async checkData(): Promise<void> {
    const { context } = this.ground;
    context.check("the rows of both databases", await this.#readRows(), this.#rows);
    context.check(
      "the files of the share",
      differences(await this.#readPapers(), this.#papers),
      [],
    );
  }

  #edit(finding: Typed): void {
    const directory = printed(finding, /edit 'db': set 'PGDATA: (\S+)' in 'env'/);
    this.owner.edit((file) => {
      file.setIn(["config", "hybrid:apps", 0, "env", "PGDATA"], directory);
    });
  }

  #readRows(): Promise<readonly string[]> {
    return Promise.all(["shop", "archive"].map((name) => this.database.sql(name, orders)));
  }

  /** Without the top directory, which a kubelet sets. */
  async #readPapers(): Promise<Files> {
    const { ".": _top, ...files } = filesIn(await this.#papersDirectory());
    return files;
  }

  async #papersDirectory(): Promise<string> {
    const claims = await this.ground.node.list("PersistentVolumeClaim", "files");
    return path.join(await this.#mount("files", claims[0]?.metadata.name ?? ""), "papers");
  }

  async #mount(name: string, claim: string): Promise<string> {
    const { node } = this.ground;
    const pod = (await node.list("Pod", name)).find((one) => !isRealPod(one));
    return pod ? node.mount(pod, claim) : node.disk(name, claim);
  }

  async #hybrid(args: readonly string[]): Promise<Typed> {
    return this.#shown(`hybrid ${args.join(" ")}`, await this.owner.hybrid(args));
  }

  async #shell(line: string): Promise<Typed> {
    const PULUMI_CONFIG_PASSPHRASE_FILE = `${this.owner.project}/keys/${stack}.passphrase`;
    return this.#shown(line, await this.owner.shell(line, { PULUMI_CONFIG_PASSPHRASE_FILE }));
  }

  #shown(line: string, end: Typed): Typed {
    const output = end.output.replaceAll(/^/gm, "    | ");
    this.ground.context.measure(line, `exit code ${end.code}\n${output}`);
    return end;
  }
}

export const unsavedDrills = (shared: Ground, database: DatabasePods): readonly Drill[] => [
  {
    name: "unsaved data",
    description: "a share, SQLite and a database outside its volume take the update",
    run: async (context) => {
      const family = new Family({ ...shared, context }, database);
      await withRelease(context.stage, releaseCommit, async (sources) => {
        family.owner.install(sources);
        await context.step("the release deploys one machine", () => family.deployRelease());
        await context.step("a restart loses the database", () => family.showLoss());
      });
      await family.write();
      const finding = await context.step("the update is refused", () => family.takeRelease());
      await context.step("nothing restarts the database without a dump", () =>
        family.tryWithoutDump(finding),
      );
      await context.step("the printed way", () => family.followPrintedWay(finding));
      await context.step("the next backup restores all three", () => family.backUpAndRestore());
    },
  },
];
