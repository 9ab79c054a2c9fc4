import { FixableError } from "../../../base/fixableError";
import type { CronJob, Pod } from "../../../base/kubernetes/kinds/builtIn";
import type { StackContext } from "../context";

/** What the work in a cluster needs. */
export type ClusterWork = Pick<StackContext, "cluster" | "wait" | "interruption">;

/** The namespace of an application, or another one in which a command starts Jobs. */
export class Application implements ClusterWork {
  public readonly cluster: ClusterWork["cluster"];
  public readonly wait: ClusterWork["wait"];
  public readonly interruption: AbortSignal;

  public constructor(
    context: ClusterWork,
    public readonly name: string,
    /** Receives the progress of Jobs. */
    public readonly log: (line: string) => void,
  ) {
    ({ cluster: this.cluster, wait: this.wait, interruption: this.interruption } = context);
  }

  public path(group: "apps" | "batch" | "core", resource: string): string {
    const api = group === "core" ? "api" : `apis/${group}`;
    return `/${api}/v1/namespaces/${encodeURIComponent(this.name)}/${resource}`;
  }

  public async cronJob(name: "backup" | "restore"): Promise<CronJob> {
    const cronJob = await this.cluster.find(this.path("batch", `cronjobs/${name}`));
    if (cronJob !== undefined) return cronJob;
    throw new FixableError(
      `${this.name}: has no volume backup`,
      "name an application with volumes, and set hybrid:backup",
    );
  }

  /** Its pods end in the background. */
  public removeJob(name: string): Promise<void> {
    return this.cluster.remove(this.path("batch", `jobs/${name}`), {
      propagationPolicy: "Background",
    });
  }

  public pods(labelSelector?: string): Promise<readonly Pod[]> {
    return this.cluster.list(this.path("core", "pods"), { labelSelector });
  }
}
