// @lazyImports
import * as pulumi from "@pulumi/pulumi";
import { messageOf } from "../../../base/messageOf";
import type { FolderRequest } from "../../../config/run/protectionRequest";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { deployedResources } from "../../../base/pulumi/stackState";
import type { StateResource } from "../../../base/pulumi/state";
import type { BackupSecretKey } from "../../../config/names/coreSecrets";
import { clusterResources } from "../../../config/deployed/state/clusterResources";
import { seedIn } from "../../../config/deployed/state/seed";
import { isInCode, warn } from "../../../config/problems/wording";
import type { Settings } from "../../../config/sections/settings";
import { clusterCount } from "../../shared/run/ofCluster";
import { runStep, stateResources, takesStep } from "./run";

/** The key of the buckets. */
export type BucketKey = Readonly<Record<BackupSecretKey, pulumi.Output<string> | undefined>>;

/** Undefined for an output that `--target` leaves unknown, whose `apply` would never run. */
const valueOf = (output: pulumi.Output<string> | undefined): Promise<string | undefined> =>
  (output as { promise?: () => Promise<string | undefined> } | undefined)?.promise?.() ??
  Promise.resolve(undefined);

/** Keeps a cluster out of the backups of another one. */
export class BackupFolder {
  /** Rejects if the cluster must not be deployed. */
  public readonly checked: Promise<void>;
  #isRunning = false;

  private constructor(
    private readonly settings: Settings,
    private readonly key: BucketKey,
    components: readonly string[],
  ) {
    this.checked = this.#check(components);
  }

  /**
   * Starts the check, unless the run needs none. Without a key, the cluster writes no backup.
   *
   * @param components the names of the HybridCluster and of its PersistentAuth
   */
  public static open(
    settings: Settings,
    key: BucketKey,
    components: readonly string[],
  ): BackupFolder | undefined {
    const hasKey = Object.values(key).every((part) => part !== undefined);
    if (!hasKey || !takesStep("bucket", settings)) return undefined;
    return new BackupFolder(settings, key, components);
  }

  /** Marks the folder once a new cluster exists. The check marks that of a running cluster. */
  public markAfter(bootstrap: pulumi.CustomResource, seed: pulumi.Output<string>): void {
    if (this.settings.backup === undefined) return;
    pulumi.all([seed, bootstrap.id]).apply(async ([known]) => {
      if (this.#isRunning) return;
      await this.#run("mark", known, []).catch((error: unknown) => warn(messageOf(error)));
    });
  }

  async #check(components: readonly string[]): Promise<void> {
    const all = await deployedResources();
    const own = clusterResources(all, this.settings.cluster.name, components, clusterCount());
    const resources = stateResources(own);
    this.#isRunning = resources.some(({ type }) => type === resourceType.bootstrap);
    const withoutValues = resources.map(({ inputs: _inputs, outputs: _outputs, ...rest }) => rest);
    await this.#run("check", seedIn(resources), withoutValues);
  }

  async #run(
    step: FolderRequest["step"],
    seed: string | undefined,
    resources: readonly StateResource[],
  ): Promise<void> {
    const features = this.settings.features?.map(({ plan }) => ({
      plan: { backups: plan.backups },
    }));
    const settings = { ...this.settings, apps: [], features };
    const secrets = {
      backupAccessKeyId: await valueOf(this.key.backupAccessKeyId),
      backupSecretKey: await valueOf(this.key.backupSecretKey),
    };
    await runStep({ step, settings, secrets, seed, isInCode: isInCode() }, resources);
  }
}
