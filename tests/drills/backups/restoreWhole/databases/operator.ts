import { existsSync, globSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import { annotationOf, findNamed, isDeleted } from "../../../../../cli/stack/cluster/objects";
import {
  type Json,
  mergeJson,
  objectAt,
  objectsAt,
  textAt,
  valueAt,
} from "../../../../../base/json";
import { messageOf } from "../../../../../base/messageOf";
import { barmanApi, baseBackup } from "../../../../../platform/features/postgres/backups";
import { cnpgApi, namespace } from "../../../../../platform/features/postgres/databases";
import { instancesOf, realInstances } from "../../../../../platform/features/postgres/lab";
import { type ApiObject, referenceTo, uidOf } from "../../../../../lab/kubernetes/apiObject";
import { definitions } from "../../../../../lab/kubernetes/definitions/schema";
import { ownConditions, writeStatus } from "../../../../../lab/kubernetes/statusConditions";
import { WatchedClient } from "../../../../../lab/kubernetes/watchedClient";
import type { Lab } from "../../../../../lab/lab";
import { readStatus } from "../../../../../lab/supervisor/status";
import { fillToolCache } from "../../../../support/toolCache";
import { seconds } from "../../../grounds/daemons/command";
import { programOf } from "../../../grounds/daemons/prerequisites";
import { installPrograms, Instance, instances, type Place, placeOf, programs } from "./instance";

/** Runs `exec` and `logs` of the instances on this machine. */
const kubectl = `#!/bin/bash
[[ $* =~ logs\\ ([^ ]+-full-recovery) ]] && exec cat "${instances}/\${BASH_REMATCH[1]}.log"
[[ $* =~ exec\\ .*service/([^ ]+-rw) ]] || exec ${programOf("kubectl")} "$@"
own=$(<"${instances}/\${BASH_REMATCH[1]}") words=()
while [[ $1 != -- ]]; do shift; done
for word in "\${@:2}"; do
  [[ $word != *-rw ]] || word=$(<"${instances}/$word")
  words+=("\${word//127.0.0.1/$own}")
done
PATH=${programs}:$PATH PGHOST=${instances}/$own PGUSER=postgres exec "\${words[@]}"
`;

const options = { manager: "cloudnative-pg" };

const needsEmpty = (cluster: ApiObject): boolean =>
  annotationOf(cluster, "cnpg.io/skipEmptyWalArchiveCheck") === "";

interface Running {
  readonly uid: string;
  readonly instance: Instance;
  place?: Place | undefined;
  isReady?: true;
}

const storeIn = (stores: readonly ApiObject[], plugin: Json | undefined): Json =>
  objectAt(findNamed(stores, textAt(plugin, "parameters", "barmanObjectName")), "spec");

async function placeIn(client: WatchedClient, plugin: Json | undefined): Promise<Place> {
  const store = storeIn(await client.list(barmanApi, "ObjectStore"), plugin);
  const secrets = await client.list("v1", "Secret", { namespace });
  return placeOf(store, textAt(plugin, "parameters", "serverName"), (name, key) =>
    atob(textAt(findNamed(secrets, name), "data", key)),
  );
}

/** Stands in for CloudNativePG and its plugin, with real PostgreSQL and Barman. The drill `postgres` has the real ones. */
export class Operator {
  /** The names of the clusters that have ended a recovery. */
  public readonly recovered: string[] = [];
  /** By the name of a cluster, what its recovery waits for. */
  public readonly delays = new Map<string, Promise<unknown>>();
  readonly #running = new Map<string, Running>();
  readonly #handled = new Set<string>();

  /** Must precede the first cluster. */
  public static async start({ directory }: Lab): Promise<Operator> {
    await installPrograms();
    fillToolCache(`${directory}/cache`);
    const [file = ""] = globSync(`${directory}/cache/**/kubectl`).toSorted().slice(-1);
    rmSync(file);
    writeFileSync(file, kubectl, { mode: 0o755 });
    const operator = new Operator();
    void operator.#follow(directory);
    return operator;
  }

  public get instances(): readonly Instance[] {
    return [...this.#running.values()].map(({ instance }) => instance);
  }

  public instance(name: string): Instance {
    const found = this.#running.get(name);
    if (found?.isReady) return found.instance;
    throw new Error(`${name}: is not ready`);
  }

  async #follow(directory: string): Promise<void> {
    let [client, reported]: [WatchedClient | undefined, string] = [undefined, ""];
    for (;;) {
      await seconds(1);
      const { phase, adminKubeconfig = "" } = readStatus(directory) ?? {};
      if (phase === "ready" && existsSync(adminKubeconfig)) {
        client ??= WatchedClient.fromKubeconfig(readFileSync(adminKubeconfig, "utf8"));
        const problem = await this.#reconcile(client).then(() => "", messageOf);
        if (!["", reported].includes(problem)) console.error(`operator: ${problem}`);
        reported = problem;
      } else {
        client?.close();
        client = undefined;
        await this.#keepOnly([]);
      }
    }
  }

  async #keepOnly(clusters: readonly ApiObject[]): Promise<void> {
    for (const [name, { uid, instance }] of this.#running) {
      if (clusters.map(uidOf).includes(uid)) continue;
      await instance.destroy();
      this.#running.delete(name);
    }
  }

  async #reconcile(client: WatchedClient): Promise<void> {
    const namespaces = await client.list("v1", "Namespace");
    if (!findNamed(namespaces, realInstances)) {
      const mark = { apiVersion: "v1", kind: "Namespace", metadata: { name: realInstances } };
      for (const one of [...definitions(cnpgApi, "Namespaced", "Backup"), mark])
        await client.apply(one, options);
    }
    if (!findNamed(namespaces, namespace)) return;
    const clusters = (await client.list(cnpgApi, "Cluster")).filter((one) => !isDeleted(one));
    await this.#keepOnly(clusters);
    for (const cluster of clusters) {
      const { name } = cluster.metadata;
      const known = this.#running.get(name);
      if (known?.isReady) await this.#followArchiver(client, cluster, known);
      if (known) continue;
      const keptWal = textAt(cluster, "spec", "postgresql", "parameters", "wal_keep_size");
      const running = { uid: uidOf(cluster), instance: new Instance(name, keptWal) };
      this.#running.set(name, running);
      void this.#bootstrap(client, cluster, running)
        .catch((error: unknown) => this.#fail(client, cluster, error))
        .catch(console.error);
    }
    for (const kind of ["DatabaseRole", "Database", "Backup", "ScheduledBackup"]) {
      for (const object of await client.list(cnpgApi, kind)) {
        const running = this.#running.get(textAt(object, "spec", "cluster", "name"));
        const isDone = valueAt(object, "status", "applied") ?? this.#handled.has(uidOf(object));
        // A restore refuses the base backups of a cluster that it holds.
        if (running?.isReady && !isDone)
          await this.#apply(client, object, running).catch((error: unknown) => {
            if (kind !== "ScheduledBackup") throw error;
          });
      }
    }
  }

  /** The plugin reads its bucket and its folder for each upload. */
  async #followArchiver(
    client: WatchedClient,
    cluster: ApiObject,
    running: Running,
  ): Promise<void> {
    const [archiver] = objectsAt(cluster, "spec", "plugins");
    const place = await placeIn(client, archiver);
    if (!archiver || running.place === undefined || isDeepStrictEqual(running.place, place)) return;
    running.place = place;
    // The plugin requires an empty folder only until the first upload of a cluster.
    const uploads = await running.instance.sql("SELECT archived_count FROM pg_stat_archiver");
    await running.instance.archiveTo(place, needsEmpty(cluster) && uploads === "0");
  }

  async #bootstrap(client: WatchedClient, cluster: ApiObject, running: Running): Promise<void> {
    const [{ name }, { instance }, spec] = [cluster.metadata, running, objectAt(cluster, "spec")];
    const pods = instancesOf(cluster);
    const owned = { spec: { persistentVolumeClaimRetentionPolicy: { whenDeleted: "Delete" } } };
    await client.apply(mergeJson(pods, owned) as ApiObject, options);
    const stores = await client.list(barmanApi, "ObjectStore");
    const [[archiver], [source]] = [
      objectsAt(spec, "plugins"),
      objectsAt(spec, "externalClusters"),
    ];
    if (source) {
      await this.delays.get(name);
      await instance.recover(
        await placeIn(client, source["plugin"]),
        objectAt(spec, "bootstrap", "recovery", "recoveryTarget"),
      );
      this.recovered.push(name);
    } else await instance.initialize();
    running.place = archiver && (await placeIn(client, archiver));
    await instance.archiveTo(running.place, needsEmpty(cluster));
    const policy = textAt(storeIn(stores, archiver), "retentionPolicy");
    if (running.place && policy) await instance.expire(running.place, policy).catch(console.error);
    if (spec["enableSuperuserAccess"]) {
      await instance.sql(`ALTER ROLE postgres PASSWORD '${running.uid}'`);
      const metadata = { ...pods.metadata, name: `${name}-superuser` };
      await client.apply(
        { apiVersion: "v1", kind: "Secret", metadata, stringData: { password: running.uid } },
        options,
      );
    }
    running.isReady = true;
    const ready = { type: "Ready", isTrue: true, reason: "ClusterIsReady", message: "" };
    await writeStatus(client, cluster, { conditions: ownConditions(cluster, [ready]) });
  }

  /** Leaves the pod of a failed Job. */
  async #fail(client: WatchedClient, cluster: ApiObject, error: unknown): Promise<void> {
    const [name, pods] = [`${cluster.metadata.name}-full-recovery`, instancesOf(cluster)];
    console.log(`  ${name}: ${messageOf(error)}`);
    writeFileSync(`${instances}/${name}.log`, JSON.stringify({ error: messageOf(error) }));
    const pod = mergeJson(objectAt(pods, "spec", "template"), {
      apiVersion: "v1",
      kind: "Pod",
      metadata: { ...pods.metadata, name },
      spec: { schedulerName: "none" },
    }) as ApiObject;
    await client.apply(pod, options);
    await client.patch(referenceTo(pod), { status: { phase: "Failed" } }, "status");
  }

  async #apply(
    client: WatchedClient,
    object: ApiObject,
    { instance, place }: Running,
  ): Promise<void> {
    const [{ kind, metadata }, name] = [object, textAt(object, "spec", "name")];
    if (kind === "ScheduledBackup") {
      await client.apply(baseBackup(metadata.name, `${metadata.name}-first`) as ApiObject, options);
    } else if (kind === "Backup") {
      if (place === undefined) return;
      const status = await instance.backUp(place).then(
        () => ({ phase: "completed" }),
        (error: unknown) => ({ phase: "failed", error: messageOf(error) }),
      );
      await writeStatus(client, object, status);
    } else {
      const [create, existing] =
        kind === "Database"
          ? [`DATABASE ${name} OWNER ${name}`, "datname FROM pg_database"]
          : [`ROLE ${name} LOGIN`, "rolname FROM pg_roles"];
      await instance.sql(
        `SELECT 'CREATE ${create}' WHERE '${name}' NOT IN (SELECT ${existing}) \\gexec`,
      );
      for (const extension of objectsAt(object, "spec", "extensions"))
        await instance.sql(`CREATE EXTENSION IF NOT EXISTS ${textAt(extension, "name")}`, name);
      return writeStatus(client, object, { applied: true });
    }
    this.#handled.add(uidOf(object));
  }
}
