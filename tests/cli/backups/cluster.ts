import type { Backup, Holder } from "../../../cli/backups/data/holder";
import { Progress } from "../../../cli/base/terminal/progress";
import type { StackContext } from "../../../cli/stack/context";
import { deploymentSpec } from "../../../platform/apps/components/pod";
import { backupJob, restoreJob } from "../../../platform/apps/components/volumeBackup";
import { appsIn } from "../../../platform/apps/model/resolved";
import { type JsonObject, objectAt, objectsAt } from "../../../base/json";
import type { Settings } from "../../../config/sections/settings";
import { validate } from "../../../platform/settings/validate";
import { features } from "../../../platform/features";
import {
  deployedProject,
  FakeCluster,
  type FakeClusterOptions,
  type FakeRequest,
  fakeStackFile,
} from "../../support/fakeCluster";
import {
  type CommandInput,
  type CommandResult,
  fakeContext,
  fakeMachine,
  runHybrid,
} from "../../support/runHybrid";
import { settingsInput } from "../../support/settings";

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

/** By path, the Deployments of the applications, and their CronJobs as the program renders them. */
export function appObjects(settings: Settings): ReadonlyMap<string, JsonObject> {
  const { appBackups } = settings;
  const objects = new Map<string, JsonObject>();
  const set = (path: string, spec: object): void => {
    objects.set(path, JSON.parse(JSON.stringify({ spec })) as JsonObject);
  };
  for (const app of appsIn(settings)) {
    const { name } = app;
    set(`/apis/apps/v1/namespaces/${name}/deployments/${name}`, deploymentSpec(app, {}));
    if (appBackups === undefined || Object.keys(app.volumes).length === 0) continue;
    set(`/apis/batch/v1/namespaces/${name}/cronjobs/backup`, backupJob(app, appBackups));
    set(`/apis/batch/v1/namespaces/${name}/cronjobs/restore`, restoreJob(app, appBackups));
  }
  return objects;
}

/** A project whose stack `main` is deployed in a fake cluster. A Job ends when it is created. */
export class BackupCluster {
  public readonly interruption = new AbortController();
  public run: Run = () => "";
  /** Stands in for other controllers. */
  public afterChange: FakeCluster["afterChange"] = () => undefined;
  /** Answers before the logs of the Jobs and the objects do. */
  public answer: FakeCluster["answer"] = () => undefined;
  readonly #logs = new Map<string, string>();

  private constructor(
    public readonly api: FakeCluster,
    public readonly settings: Settings,
    public readonly directory: string,
  ) {
    for (const [path, object] of appObjects(settings)) api.set(path, object);
    api.answer = async (request) => (await this.answer(request)) ?? this.#logs.get(request.path);
    api.afterChange = (request, path) => {
      if (path.includes("/jobs/")) this.#runJob(request, path);
      this.afterChange(request, path);
    };
  }

  public static async start(
    sections: object,
    options?: FakeClusterOptions,
  ): Promise<BackupCluster> {
    const api = await FakeCluster.start(options);
    return new BackupCluster(
      api,
      stackWith(sections),
      deployedProject(api, fakeStackFile(sections)),
    );
  }

  public context(machine = fakeMachine({ pauseSeconds: 30 })): StackContext {
    const { directory, settings, interruption } = this;
    const secrets = () =>
      Promise.resolve({ backupAccessKeyId: "key-id", backupSecretKey: "key-secret" });
    const parts = {
      directory,
      stack: "main",
      settings,
      secrets,
      interruption: interruption.signal,
    };
    return fakeContext(parts, machine);
  }

  public hybrid(
    line: string | readonly string[],
    more: Partial<CommandInput> = {},
  ): Promise<CommandResult> {
    const { directory, interruption, api } = this;
    return runHybrid(line, {
      directory,
      interruption: interruption.signal,
      onPause: api.onPause,
      ...more,
    });
  }

  #runJob({ method, body }: FakeRequest, path: string): void {
    const [namespace = "", , name = ""] = path.split("/").slice(-3);
    const pod = `/api/v1/namespaces/${namespace}/pods/${name}`;
    if (method === "DELETE") this.api.objects.delete(pod);
    if (method !== "POST") return;
    const result = this.run(objectAt(body, "spec", "template", "spec"));
    const [count, phase] =
      result instanceof Error ? ["failed", "Failed"] : ["succeeded", "Succeeded"];
    this.api.set(pod, { metadata: { labels: { "batch.kubernetes.io/job-name": name } } });
    if (result === undefined) return;
    this.#logs.set(`${pod}/log`, `${result instanceof Error ? result.message : result}\n`);
    this.api.set(pod, { status: { phase } });
    const conditions = [{ type: phase === "Failed" ? phase : "Complete", status: "True" }];
    this.api.set(path, { status: { [count]: 1, conditions } });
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
