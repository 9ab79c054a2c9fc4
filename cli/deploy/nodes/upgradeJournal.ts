import { hostname } from "node:os";
import { ApiError } from "../../../components/shared/kubernetes/connection";
import { FixableError } from "../../../base/fixableError";
import type { ConfigMap } from "../../../base/kubernetes/kinds/builtIn";
import type { Cluster } from "../../stack/cluster/cluster";
import type { UpgradeStep, UpgradeTarget } from "./upgradeSteps";

/** An upgrade that has started and not ended. */
export interface UnfinishedUpgrade {
  readonly target: UpgradeTarget;
  /** Hash of the settings whose preview was confirmed. */
  readonly settingsHash: string;
  /** File of the etcd snapshot. */
  readonly snapshot: string;
  /** The process that works on it, or that was killed. */
  readonly holder?: { readonly host: string; readonly pid: number } | undefined;
  /** The step that has started. */
  readonly step?: UpgradeStep | undefined;
  /** The boot of its node during which the installation or the reboot has started. */
  readonly bootId?: string | undefined;
}

const name = "hybrid-upgrade";
const collection = "/api/v1/namespaces/kube-system/configmaps";
const path = `${collection}/${name}`;

/** The progress of an upgrade. It is kept in the cluster, so that a run on any machine finds it. */
export class Journal {
  private constructor(
    private readonly cluster: Cluster,
    public progress?: UnfinishedUpgrade,
    private readonly resourceVersion = "",
  ) {}

  public static async read(cluster: Cluster): Promise<Journal> {
    const object: ConfigMap | undefined = await cluster.find(path);
    if (object === undefined) return new Journal(cluster);
    const progress = JSON.parse(object.data?.["progress"] ?? "") as UnfinishedUpgrade;
    return new Journal(cluster, progress, object.metadata?.resourceVersion);
  }

  /** Makes this process the holder. @throws Error if another run has written since `read` */
  public async claim(start: UnfinishedUpgrade): Promise<void> {
    const { resourceVersion } = this;
    const progress = { ...start, holder: { host: hostname(), pid: process.pid } };
    const body = {
      metadata: { name, resourceVersion },
      data: { progress: JSON.stringify(progress) },
    };
    try {
      await this.cluster.ask(
        resourceVersion === ""
          ? { method: "POST", path: collection, body }
          : { method: "PUT", path, body },
      );
    } catch (error) {
      if (!(error instanceof ApiError && error.status === 409)) throw error;
      throw new FixableError("another upgrade has started meanwhile", "wait for its end", {
        cause: error,
      });
    }
    this.progress = progress;
  }

  public async update(change: Partial<UnfinishedUpgrade>): Promise<void> {
    if (this.progress === undefined) return;
    this.progress = { ...this.progress, ...change };
    const body = { metadata: { name }, data: { progress: JSON.stringify(this.progress) } };
    await this.cluster.ask({ method: "PUT", path, body });
  }

  public async remove(): Promise<void> {
    await this.cluster.ask({ method: "DELETE", path });
    delete this.progress;
  }
}
