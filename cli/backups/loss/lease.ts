import { randomBytes } from "node:crypto";
import { hostname } from "node:os";
import { ApiError } from "../../../components/shared/kubernetes/connection";
import { FixableError } from "../../../base/fixableError";
import { recordName, recordNamespace } from "../../../config/run/restoreRun";
import type { Lease } from "../../../base/kubernetes/kinds/builtIn";
import { printable } from "../../base/terminal/printable";
import { NotYet } from "../../base/wait";
import type { ClusterWork } from "../../stack/cluster/application";
import type { Cluster } from "../../stack/cluster/cluster";
import { isDeadLocalProcess } from "../../stack/state/lock";

const renewSeconds = 10;
/** Measured by the run that wants the lease, so the clocks of two machines need not agree. */
const durationSeconds = 60;

const hasStatus = (error: unknown, ...statuses: readonly number[]): boolean =>
  error instanceof ApiError && statuses.includes(error.status);

const holderOf = (lease: Lease | undefined): string => lease?.spec?.holderIdentity ?? "";

/** Another run restores the same data. */
export class LeaseError extends FixableError {}

/** Lets one run at a time restore. A run that is killed or sleeps loses it after a minute. */
export class RestoreLease {
  readonly #holder = `${hostname()} ${process.pid} ${randomBytes(4).toString("hex")}`;
  readonly #leases: string;
  /** By the wall clock, which also advances while the machine sleeps. */
  #renewedAt = 0;
  #renewal: Promise<void> | undefined;
  #timer: NodeJS.Timeout | undefined;

  private constructor(
    private readonly context: ClusterWork,
    private readonly subject: string,
    namespace: string,
    private readonly name: string,
    private readonly activity = "restores it",
  ) {
    this.#leases = `/apis/coordination.k8s.io/v1/namespaces/${encodeURIComponent(namespace)}/leases`;
  }

  /** For `hybrid restore`. @throws LeaseError */
  public static async ofCluster(context: ClusterWork, stack: string): Promise<RestoreLease> {
    const lease = new RestoreLease(context, stack, recordNamespace, recordName);
    await lease.#acquire();
    return lease;
  }

  /** Works on the data of a namespace. A missing namespace has no lease, and neither has a role without that right. */
  public static async during<Result>(
    context: ClusterWork,
    namespace: string,
    work: (cluster: Cluster) => Promise<Result>,
  ): Promise<Result> {
    const lease = new RestoreLease(context, namespace, namespace, `${recordName}-data`);
    return lease.#during(work);
  }

  /** For `hybrid backup --test`, whose scratch objects have fixed names. */
  public static duringTest<Result>(
    context: ClusterWork,
    stack: string,
    work: (cluster: Cluster) => Promise<Result>,
  ): Promise<Result> {
    return new RestoreLease(
      context,
      stack,
      recordNamespace,
      "hybrid-backup-test",
      "tests its backups",
    ).#during(work);
  }

  async #during<Result>(work: (cluster: Cluster) => Promise<Result>): Promise<Result> {
    const { context } = this;
    try {
      await this.#acquire();
    } catch (error) {
      if (!hasStatus(error, 403, 404)) throw error;
      return work(context.cluster);
    }
    return work(this.guarding(context.cluster)).finally(() => this.release());
  }

  /** The same cluster, whose writes first check the lease. */
  public guarding(cluster: Cluster): Cluster {
    return cluster.guardedBy(() => this.#hold());
  }

  /** A lease that cannot be deleted expires. */
  public async release(): Promise<void> {
    clearInterval(this.#timer);
    const cluster = this.context.cluster.impatient;
    try {
      const lease: Lease | undefined = await cluster.find(this.#path);
      if (holderOf(lease) !== this.#holder) return;
      const resourceVersion = lease?.metadata?.resourceVersion ?? "";
      await cluster.remove(this.#path, { preconditions: { resourceVersion } });
    } catch {
      // The error of the work is the one that counts.
    }
  }

  get #path(): string {
    return `${this.#leases}/${this.name}`;
  }

  async #acquire(): Promise<void> {
    const { cluster, wait } = this.context;
    let first: { readonly sign: string; readonly at: number } | undefined;
    const look = async (): Promise<NotYet | undefined> => {
      const lease: Lease | undefined = await cluster.find(this.#path);
      const holder = holderOf(lease);
      const [host = "", pid = ""] = holder.split(" ");
      const isOfOtherRun = holder !== "" && holder !== this.#holder;
      if (isOfOtherRun && !isDeadLocalProcess({ host, pid: Number(pid) })) {
        const sign = holder + (lease?.spec?.renewTime ?? "");
        first ??= { sign, at: wait.clock.milliseconds() };
        if (sign !== first.sign) {
          throw new LeaseError(
            `${this.subject}: another command ${this.activity}, on ${printable(`${host} (pid ${pid})`)}`,
            "wait for its end, or stop it with Ctrl-C",
          );
        }
        if (wait.clock.milliseconds() - first.at < durationSeconds * 1_000) return new NotYet();
      }
      return (await this.#write(lease)) ? undefined : new NotYet();
    };
    const what = `the lease of an earlier restore to expire after ${durationSeconds} s`;
    await wait.until(look, { what, seconds: Infinity, pollSeconds: 2 });
    const renew = (): void => void this.#renew().catch(() => undefined);
    this.#timer = setInterval(renew, renewSeconds * 1_000).unref();
  }

  async #hold(): Promise<void> {
    if (Math.abs(Date.now() - this.#renewedAt) > 2 * renewSeconds * 1_000) await this.#renew();
  }

  #renew(): Promise<void> {
    const renew = async (): Promise<void> => {
      const lease = await this.context.cluster.find(this.#path);
      if (holderOf(lease) === this.#holder) return (await this.#write(lease)) ? undefined : renew();
      this.#renewedAt = 0;
      throw new LeaseError(
        `${this.subject}: another command has taken over its restore`,
        "continue there, or run the command again",
      );
    };
    return (this.#renewal ??= renew().finally(() => (this.#renewal = undefined)));
  }

  /** @returns false if the lease has changed since it was read */
  async #write(former: Lease | undefined): Promise<boolean> {
    const { cluster } = this.context;
    const now = new Date();
    const spec = {
      holderIdentity: this.#holder,
      leaseDurationSeconds: durationSeconds,
      // The API demands microseconds.
      renewTime: now.toISOString().replace("Z", "000Z"),
    };
    const resourceVersion = former?.metadata?.resourceVersion ?? "";
    const fresh = {
      apiVersion: "coordination.k8s.io/v1",
      kind: "Lease",
      metadata: { name: this.name },
      spec,
    };
    try {
      await (former === undefined
        ? cluster.create(this.#leases, fresh)
        : cluster.patch(this.#path, { metadata: { resourceVersion }, spec }));
    } catch (error) {
      if (hasStatus(error, 409) || (former !== undefined && hasStatus(error, 404))) return false;
      throw error;
    }
    this.#renewedAt = now.getTime();
    return true;
  }
}
