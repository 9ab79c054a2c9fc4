import { nightlyCommand } from "../../../../platform/backups/components/claims/nightlyScript";
import { claimClientName } from "../../../../platform/backups/components/claims/pods";
import { FixableError } from "../../../../base/fixableError";
import { backupNamespace, claimsJobName } from "../../../../config/model/backups/volumeServers";
import { type Json, type JsonObject, mergeJson, objectAt } from "../../../../base/json";
import type { CronJob, Namespace, PodTemplate } from "../../../../base/kubernetes/kinds/builtIn";
import { tenantBackupClass, tenantLabel } from "../../../../config/names/tenantLabel";
import { Application } from "../../../stack/cluster/application";
import { runStep } from "../../../stack/cluster/job";
import { labelOf, nameOf } from "../../../stack/cluster/objects";
import type { BackupContext, Log } from "../holder";
import { type FoundClaim, reportKeyOf } from "./search";

/** The Jobs for one claim or database: that of the platform, and those in its own namespace. */
export class ClaimJobs {
  public constructor(
    public readonly context: BackupContext,
    public readonly found: FoundClaim,
    private readonly namespace: Namespace | undefined,
  ) {}

  public get isRestricted(): boolean {
    return this.#label("pod-security.kubernetes.io/enforce") === "restricted";
  }

  public app(log: Log, namespace = this.found.namespace): Application {
    return new Application(this.context, namespace, log);
  }

  /** A pod of `pods.ts` in the form that `runStep` takes. @param more is merged into its spec */
  public template(pod: object, more: JsonObject = {}): CronJob {
    const isTenant = this.#label(tenantLabel) !== "";
    const spec = { ...more, ...(isTenant && { priorityClassName: tenantBackupClass }) };
    const template: PodTemplate = objectAt(mergeJson(pod as Json, { spec }));
    // Kubernetes deletes the Job of a command that was killed.
    const job = { ttlSecondsAfterFinished: 3_600, template };
    return { metadata: { name: claimClientName }, spec: { jobTemplate: { spec: job } } };
  }

  public async backUp(log: Log): Promise<void> {
    const { found } = this;
    if (!found.isBackedUp) {
      log(`${found.name} has no volume, or has opted out. Its backups stay.`);
      return;
    }
    const fix = "correct the cause, and run the command again";
    await this.#runNightly(log, `backing up ${found.name}`, fix, { ONLY: reportKeyOf(found) });
  }

  /** A namespace that was created again has backups, and no login yet. */
  public async ensureLogin(log: Log): Promise<void> {
    const { namespace } = this.found;
    const path = `/api/v1/namespaces/${namespace}/secrets/${claimClientName}`;
    if ((await this.context.cluster.find(path)) !== undefined) return;
    const title = `admitting ${namespace} to the backup server`;
    await this.#runNightly(log, title, "hybrid up", { ADMIT: namespace });
  }

  #label(key: string): string {
    return labelOf(this.namespace, key);
  }

  async #runNightly(
    log: Log,
    title: string,
    fix: string,
    variables: Readonly<Record<string, string>>,
  ): Promise<void> {
    const app = this.app(log, backupNamespace);
    const path = app.path("batch", `cronjobs/${claimsJobName(this.found.site)}`);
    const template = await app.cluster.find(path);
    if (template === undefined) {
      throw new FixableError(
        `${nameOf(this.namespace)}: its site has no job for backups yet`,
        "hybrid up",
      );
    }
    // With a script of its own, the Job stays out of the CronJob's history: its result is that of one claim.
    await runStep(app, { title, fix, template, variables, script: nightlyCommand, givesUp: true });
  }
}
