import type { Backup, BackupContext, Holder } from "../../../cli/backups/data/holder";
import { Progress } from "../../../cli/base/terminal/progress";
import { backupJob, restoreJob } from "../../../components/apps/volumeBackup";
import { ApiError, type Call } from "../../../components/kubernetes/connection";
import { appsIn } from "../../../config/apps/resolved";
import {
  type Json,
  type JsonObject,
  mergeJson,
  objectAt,
  objectsAt,
  textAt,
} from "../../../config/json";
import type { Settings } from "../../../config/schema";
import { validate } from "../../../config/validate";
import { features } from "../../../features";
import { settingsInput } from "../../support/settings";
import { extended } from "../../../cli/stack/context";
import { fakeContext } from "../../support/runHybrid";

export const bucket = { bucket: "backups", endpoint: "https://s3.example.net" };
export const wiki = {
  name: "wiki",
  image: "ghcr.io/me/wiki:2",
  site: "home",
  user: 1_000,
  volumes: { "/data": 5 },
};

export function stackWith(sections: object): Settings {
  const { settings, problems } = validate(settingsInput(sections), features);
  if (settings === undefined) throw new Error(JSON.stringify(problems));
  return settings;
}

/** The log of a Job. An error makes it fail, and undefined keeps it waiting. */
type Run = (pod: JsonObject) => string | Error | undefined;

const isCollection = (path: string): boolean =>
  /\/namespaces\/[^/]+\/[^/]+$|^\/api\/v1\/\w+$|^\/apis\/[^/]+\/[^/]+\/\w+$/.test(path);

/** Objects by their path. A Job ends when it is created. */
export class BackupCluster {
  public readonly objects = new Map<string, JsonObject>();
  /** Each request that changes something, as `<method> <resource>/<name>`. */
  public readonly changes: string[] = [];
  public readonly interruption = new AbortController();
  public run: Run = () => "";
  /** Stands in for controllers. */
  public afterChange: (call: Call) => void = () => undefined;
  #log = "";

  /** It has the CronJobs of the applications as the program renders them. */
  public constructor(public readonly settings: Settings) {
    const { appBackups } = settings;
    for (const app of appsIn(settings)) {
      const { name } = app;
      this.set(`/apis/apps/v1/namespaces/${name}/deployments/${name}`, {
        spec: { replicas: app.replicas },
      });
      if (appBackups === undefined || Object.keys(app.volumes).length === 0) continue;
      for (const [job, render] of [
        ["backup", backupJob],
        ["restore", restoreJob],
      ] as const) {
        const spec = JSON.parse(JSON.stringify(render(app, appBackups))) as Json;
        this.set(`/apis/batch/v1/namespaces/${name}/cronjobs/${job}`, { spec });
      }
    }
  }

  public get context(): BackupContext {
    return extended(fakeContext(), {
      directory: "/nonexistent",
      stack: "main",
      settings: this.settings,
      cluster: this,
      kubeconfig: "",
      interruption: this.interruption.signal,
      secrets: () =>
        Promise.resolve({ backupAccessKeyId: "key-id", backupSecretKey: "key-secret" }),
      run: () => Promise.reject(new Error("no program")),
    });
  }

  public set(path: string, change: Json): void {
    const metadata = {
      name: path.replace(/.*\//, ""),
      namespace: /namespaces\/([^/]+)/.exec(path)?.[1] ?? "",
    };
    this.objects.set(path, mergeJson(this.objects.get(path) ?? { metadata }, change) as JsonObject);
  }

  public ask(call: Call): Promise<Json> {
    return Promise.resolve().then(() =>
      call.method === "GET" ? this.#read(call.path) : this.#change(call),
    );
  }

  public askText(): Promise<string> {
    return Promise.resolve(this.#log);
  }

  #read(path: string): Json {
    if (!isCollection(path)) return this.objects.get(path) ?? this.#missing();
    const isIn = (own: string): boolean =>
      [own, own.replace(/\/namespaces\/[^/]+/, "")].some(
        (one) => one.replace(/\/[^/]+$/, "") === path,
      );
    return { items: [...this.objects].filter(([own]) => isIn(own)).map(([, object]) => object) };
  }

  #missing(): never {
    throw new ApiError(404, "NotFound", "not found");
  }

  #change(call: Call): Json {
    const { method, body = null } = call;
    const name =
      textAt(body, "metadata", "name") ||
      `${textAt(body, "metadata", "generateName")}${this.changes.length}`;
    const path = method === "POST" ? `${call.path}/${name}` : call.path.replace(/\/scale$/, "");
    if (method !== "POST" && !this.objects.has(path)) this.#missing();
    this.changes.push(`${method} ${path.split("/").slice(-2).join("/")}`);
    if (method === "DELETE") this.objects.delete(path);
    else this.set(path, body);
    if (textAt(body, "kind") === "Job") {
      const result = this.run(objectAt(body, "spec", "template", "spec"));
      this.#log = `${result instanceof Error ? result.message : (result ?? "")}\n`;
      if (result !== undefined)
        this.set(path, { status: { [result instanceof Error ? "failed" : "succeeded"]: 1 } });
    }
    const result = this.objects.get(path) ?? null;
    this.afterChange(call);
    return result;
  }
}

export const scriptOf = (pod: JsonObject): string =>
  (objectsAt(pod, "containers")[0]?.["command"] as readonly string[] | undefined)?.at(-1) ?? "";

export const backupAt = (id: string, time: string, isBeforeRestore = false): Backup => ({
  id,
  time: new Date(`2024-12-${time}Z`).toISOString(),
  sizeBytes: 3 * 2 ** 20,
  isBeforeRestore,
});

export const holder = (owner: string, kind: Holder["kind"], own: Partial<Holder> = {}): Holder => ({
  owner,
  kind,
  list: () => Promise.resolve([]),
  backUp: () => Promise.resolve(),
  ...own,
});

export function recordedProgress(): {
  readonly progress: Progress;
  readonly printed: () => string;
} {
  let text = "";
  return {
    progress: new Progress({ screen: { write: (more) => (text += more) } }),
    printed: () => text,
  };
}
