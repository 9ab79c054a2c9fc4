import { appendFileSync, globSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { isWithin } from "../../../../platform/readyMade/foreignFiles";
import { findNamed, labelOf, nodeNameOf } from "../../../../cli/stack/cluster/objects";
import { type JsonObject, objectsAt, textAt } from "../../../../base/json";
import { outputOf } from "../../../../base/processes";
import type { ApiObject } from "../../../../lab/kubernetes/apiObject";
import type { Lab } from "../../../../lab/lab";
import { fillToolCache } from "../../../support/toolCache";
import { seconds, waitFor } from "../../grounds/daemons/command";
import { giveTo, podDirectory } from "../../grounds/daemons/container";
import { programOf } from "../../grounds/daemons/prerequisites";
import { postgresPrograms } from "../../grounds/daemons/volumes/kubelet";
import type { HomeNode } from "./node";

/*
 * Debian's PostgreSQL for each simulated pod of the application `db`, as the official image starts it up to version 17.
 * That image declares a `VOLUME`, so what it has there ends with the pod, unless a claim is mounted at that very path.
 */

export const databaseApp = "db";
export const databaseUser = 65_534;
const imageVolume = "/var/lib/postgresql/data";
const containers = "/run/containers";

/** Runs `exec` for these pods on this machine, with the variables of their container. */
const kubectl = `#!/bin/bash
[[ $* =~ exec\\ --namespace=${databaseApp}\\ ([^ ]+) ]] || exec ${programOf("kubectl")} "$@"
mapfile -t variables <"${containers}/\${BASH_REMATCH[1]}/variables" || exit
while [[ $1 != -- ]]; do shift; done
exec env -i "\${variables[@]}" "\${@:2}"
`;

interface Server {
  readonly pod: string;
  readonly variables: Readonly<Record<string, string>>;
}

const inContainer = ({ variables }: Server, command: readonly string[]): Promise<string> =>
  outputOf(
    "setpriv",
    [
      ...`--reuid=${databaseUser} --regid=${databaseUser} --clear-groups env -i`.split(" "),
      ...Object.entries(variables).map((pair) => pair.join("=")),
      ...command,
    ],
    { cwd: "/" },
  );

const entryPoint = `set -e
if [ -s "$PGDATA/PG_VERSION" ]; then isNew=false; else isNew=true; fi
if $isNew; then
  printf %s "$POSTGRES_PASSWORD" >"$PGHOST/password"
  initdb -U "$POSTGRES_USER" --pwfile "$PGHOST/password" --auth-local trust --auth-host scram-sha-256 --no-sync
fi
chmod 00700 "$PGDATA"
pg_ctl start --wait --log "$PGHOST/log" --options "-k $PGHOST -h 127.0.0.1"
if $isNew; then createdb -U "$POSTGRES_USER" "$POSTGRES_USER"; fi`;

export class DatabasePods {
  #server: Server | undefined;

  private constructor(private readonly node: HomeNode) {}

  /** Must follow `HomeNode.start`, and precede the first owner. */
  public static start({ directory }: Lab, node: HomeNode): DatabasePods {
    fillToolCache(`${directory}/cache`);
    for (const file of globSync(`${directory}/cache/*/**/kubectl`, { withFileTypes: true })) {
      if (!file.isSymbolicLink()) continue;
      rmSync(path.join(file.parentPath, file.name));
      writeFileSync(path.join(file.parentPath, file.name), kubectl, { mode: 0o755 });
    }
    // The Service at which a backup reaches the server.
    appendFileSync(`${podDirectory}/etc/hosts`, `127.0.0.1 ${databaseApp}-backup.${databaseApp}\n`);
    const pods = new DatabasePods(node);
    void pods.#follow();
    return pods;
  }

  /** The name of the current pod, once its server accepts connections. */
  public async pod(): Promise<string> {
    await waitFor(
      async () =>
        this.#server !== undefined && this.#server.pod === (await this.#newest())?.metadata.name,
      () => `${databaseApp}: PostgreSQL does not start`,
    );
    return this.#server?.pod ?? "";
  }

  public async sql(database: string, statements: string): Promise<string> {
    await this.pod();
    if (this.#server === undefined) throw new Error(`${databaseApp}: its pod has ended`);
    const user = this.#server.variables["POSTGRES_USER"] ?? "";
    const psql = ["psql", "-qAt", "-U", user, "-d", database, "-c", statements];
    return (await inContainer(this.#server, psql)).trim();
  }

  async #newest(): Promise<ApiObject | undefined> {
    const created = (pod: ApiObject): string => textAt(pod, "metadata", "creationTimestamp");
    return (await this.node.list("Pod", databaseApp))
      .filter((pod) => labelOf(pod, "app.kubernetes.io/name") === databaseApp)
      .filter((pod) => nodeNameOf(pod) !== "" && !("deletionTimestamp" in pod.metadata))
      .toSorted((first, second) => created(first).localeCompare(created(second)))
      .at(-1);
  }

  async #follow(): Promise<void> {
    for (;;) {
      try {
        const pod = await this.#newest();
        if (pod?.metadata.name !== this.#server?.pod) {
          await this.#stop();
          if (pod !== undefined) await this.#start(pod);
        }
      } catch (error) {
        console.error(`${databaseApp}: ${String(error)}`);
        await seconds(2);
      }
      await seconds(0.1);
    }
  }

  async #stop(): Promise<void> {
    const server = this.#server;
    if (server === undefined) return;
    this.#server = undefined;
    await inContainer(server, ["pg_ctl", "stop", "--mode", "fast"]);
    rmSync(`${containers}/${server.pod}`, { recursive: true });
  }

  /** Where a directory of the container is on this machine. */
  async #placeOf(pod: ApiObject, container: JsonObject, directory: string): Promise<string> {
    const own = { mountPath: imageVolume, name: "" };
    const [mount] = [...objectsAt(container, "volumeMounts"), own]
      .map((one) => ({ target: textAt(one, "mountPath"), name: textAt(one, "name") }))
      .filter(({ target }) => isWithin(directory, target))
      .toSorted((first, second) => second.target.length - first.target.length);
    const volume = objectsAt(pod, "spec", "volumes").find(({ name }) => name === mount?.name);
    const claim = textAt(volume, "persistentVolumeClaim", "claimName");
    if (mount === undefined || claim === "") return `${containers}/${pod.metadata.name}/data`;
    return (await this.node.mount(pod, claim)) + directory.slice(mount.target.length);
  }

  async #start(pod: ApiObject): Promise<void> {
    const [container = {}] = objectsAt(pod, "spec", "containers");
    const secrets = await this.node.list("Secret", databaseApp);
    const valueOf = (variable: JsonObject): string => {
      const from = (key: string): string => textAt(variable, "valueFrom", "secretKeyRef", key);
      const encoded = textAt(findNamed(secrets, from("name")), "data", from("key"));
      return textAt(variable, "value") || Buffer.from(encoded, "base64").toString();
    };
    const given = Object.fromEntries(
      objectsAt(container, "env").map((variable) => [textAt(variable, "name"), valueOf(variable)]),
    );
    const own = `${containers}/${pod.metadata.name}`;
    const variables = {
      ...given,
      PATH: `${postgresPrograms()}:/usr/bin:/bin`,
      PGDATA: await this.#placeOf(pod, container, given["PGDATA"] ?? imageVolume),
      PGHOST: own,
    };
    mkdirSync(own, { recursive: true });
    const lines = Object.entries(variables).map((pair) => pair.join("="));
    writeFileSync(`${own}/variables`, lines.join("\n"));
    await giveTo(databaseUser, own);
    const server = { pod: pod.metadata.name, variables };
    await inContainer(server, ["sh", "-c", entryPoint]);
    this.#server = server;
  }
}
