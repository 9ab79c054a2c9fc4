import { setTimeout as sleep } from "node:timers/promises";
import { stoppedAnnotation } from "../../../config/apps/stopped";
import { type Json, type JsonObject, objectsAt, textAt, valueAt } from "../../../config/json";
import { Connection, isNotFound } from "../../../components/kubernetes/connection";
import type { Invocation } from "../command";
import { kubeconfigFiles } from "./kubeconfigFiles";

export const pollMilliseconds = 500;

type Requests = Pick<Connection, "ask" | "askText">;

/** The objects of an application with volume backups. */
export class Application<Api extends Requests = Requests> {
  public constructor(
    public readonly name: string,
    public readonly connection: Api,
    public readonly interruption: AbortSignal,
    /** Receives the progress of jobs. */
    public readonly log: (line: string) => void = console.log,
  ) {}

  public path(group: "apps" | "batch" | "core", resource: string): string {
    const api = group === "core" ? "api" : `apis/${group}`;
    return `/${api}/v1/namespaces/${encodeURIComponent(this.name)}/${resource}`;
  }

  public async cronJob(name: "backup" | "restore"): Promise<Json> {
    const path = this.path("batch", `cronjobs/${name}`);
    return this.connection.ask({ method: "GET", path }).catch((error: unknown) => {
      if (!isNotFound(error)) throw error;
      throw new Error(
        `${this.name}: has no volume backup. Fix: name an application with volumes, and set hybrid:backup`,
      );
    });
  }

  public async pods(labelSelector?: string): Promise<readonly JsonObject[]> {
    const call = { path: this.path("core", "pods"), query: { labelSelector } };
    return objectsAt(await this.connection.ask({ method: "GET", ...call }), "items");
  }

  /** False after a restore that did not finish. */
  public async isRunning(): Promise<boolean> {
    return valueAt(await this.cronJob("backup"), "spec", "suspend") !== true;
  }

  /** Stops the application and its backups, and waits until no pod uses a volume. */
  public async stop(): Promise<void> {
    console.log(`stopping ${this.name} …`);
    await this.#setRunning(false, false);
    for (let reported = ""; ;) {
      const names = (await this.pods())
        .filter(usesVolume)
        .map((pod) => textAt(pod, "metadata", "name"))
        .join(", ");
      if (names === "") return;
      if (names !== reported) console.log(`  waiting for the end of ${names}`);
      reported = names;
      await sleep(pollMilliseconds, undefined, { signal: this.interruption });
    }
  }

  /** Resumes the backups, and the application unless its entry has `stopped: true`. */
  public async start(): Promise<void> {
    const backup = await this.connection
      .ask({ method: "GET", path: this.path("batch", "cronjobs/backup") })
      .catch((error: unknown) => {
        if (isNotFound(error)) return null;
        throw error;
      });
    const isStopped = textAt(backup, "metadata", "annotations", stoppedAnnotation) === "true";
    await this.#setRunning(!isStopped, true);
    console.log(
      isStopped
        ? `${this.name} stays stopped, because its entry has 'stopped: true'`
        : `${this.name} starts again`,
    );
  }

  /** An application with volumes is a Deployment of one replica, or a CronJob. */
  async #setRunning(isRunning: boolean, hasBackups: boolean): Promise<void> {
    const contentType = "application/merge-patch+json";
    for (const [path, spec] of [
      [this.path("batch", "cronjobs/backup"), { suspend: !hasBackups }],
      [this.path("batch", `cronjobs/${this.name}`), { suspend: !isRunning }],
      [this.path("apps", `deployments/${this.name}/scale`), { replicas: Number(isRunning) }],
    ] as const) {
      await this.connection
        .ask({ method: "PATCH", path, body: { spec }, contentType })
        .catch((error: unknown) => {
          if (!isNotFound(error)) throw error;
        });
    }
  }
}

const usesVolume = (pod: JsonObject): boolean =>
  textAt(pod, "spec", "nodeName") !== "" &&
  !["Succeeded", "Failed"].includes(textAt(pod, "status", "phase")) &&
  objectsAt(pod, "spec", "volumes").some((volume) => "persistentVolumeClaim" in volume);

/** What the commands of an application receive. The first argument is its name. */
export type AppInvocation<Options> = Pick<Invocation<Options>, "args" | "options" | "interruption">;

/** Runs a command on an application in the cluster of the kubeconfig. */
export async function withApplication(
  { args: [name = ""], interruption }: AppInvocation<unknown>,
  work: (app: Application<Connection>) => Promise<void>,
  log?: (line: string) => void,
): Promise<number> {
  const files = kubeconfigFiles();
  const connection = Connection.fromKubeconfigFiles(files);
  process.stderr.write(`using the cluster of ${files}\n`);
  try {
    await work(new Application(name, connection, interruption, log));
    return 0;
  } finally {
    connection.close();
  }
}
