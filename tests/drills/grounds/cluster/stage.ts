import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parse, stringify } from "yaml";
import { root as checkout } from "../../../../base/root";
import { readStackFile } from "../../../../platform/stackFile/stackFile";
import { givenSecrets } from "../../../support/givenSecrets";
import type { TimingProfile } from "../../../../lab/controlPlane/timing";
import { claimDrillDirectory, digestOf } from "../../../../lab/drillLabs";
import { LabError } from "../../../../lab/lab";
import { clusterView, isSettled } from "../../../../lab/summary/clusterView";
import { Owner } from "../../harness/owner";
import { writeBackupSettings } from "../../../../cli/deploy/interview/project";
import { CannotRunError } from "../../harness/cannotRunError";
import { Cluster } from "./cluster";
import { DrillBucket } from "./bucket";
import { DrillLab } from "./drillLab";
import { missingForOwner } from "../daemons/prerequisites";

export interface StageOptions {
  /** Directory of the project. */
  readonly root: string;
  /** Directory of the drill's lab. Its content is removed. */
  readonly directory: string;
  /** By default `fast`: Kubernetes takes the same decisions, but sooner. */
  readonly timingProfile?: TimingProfile;
  /** Text of the stack file, by default `drillStackFile`. */
  readonly stackFile?: string;
  /** Ends the drill at its next wait. */
  readonly signal?: AbortSignal;
}

/** Address of an administrator who is not at home. */
export const remoteAdminAddress = "198.51.100.7";

const timeoutSeconds = 600;

interface StackFile {
  readonly config: {
    readonly "hybrid:network": { readonly adminCidrs: readonly string[] };
    readonly "hybrid:cluster": { readonly gate: object };
  };
}

/** The stack `lab` with a remote administrator, and gates that wait long enough on a busy machine. */
export function drillStackFile(root: string): string {
  const stack = parse(readStackFile(root, "lab")) as StackFile;
  const { "hybrid:network": network, "hybrid:cluster": cluster } = stack.config;
  const adminCidrs = [...network.adminCidrs, `${remoteAdminAddress}/32`];
  const config = {
    ...stack.config,
    "hybrid:network": { ...network, adminCidrs },
    "hybrid:cluster": { ...cluster, gate: { ...cluster.gate, timeoutSeconds } },
  };
  return stringify({ ...stack, config });
}

/** A lab on which one or more drills run in sequence. */
export class Stage {
  #cluster: Cluster | undefined;
  #owner: Promise<Owner> | undefined;
  #bucket: DrillBucket | undefined;

  private constructor(
    public readonly options: StageOptions,
    public readonly lab: DrillLab,
    public readonly stackFile: string,
    public readonly signal: AbortSignal,
    private readonly release: () => void,
  ) {}

  /**
   * Prepares an empty lab, and removes what a killed drill left in its directory.
   * @throws LabError while another process uses the directory
   */
  public static async open(options: StageOptions): Promise<Stage> {
    const { root, directory, timingProfile = "fast" } = options;
    const release = await claimDrillDirectory(directory);
    const digest = digestOf(directory);
    // Labs on one machine need different networks.
    const [second, third] = [128 + (digest.readUInt8(0) % 127), 2 * (digest.readUInt8(1) % 127)];
    const networks = {
      publicPrefix: `127.${second}.${third}`,
      homePrefix: `127.${second}.${third + 1}`,
    };
    const stackFile = options.stackFile ?? drillStackFile(root);
    const secrets = givenSecrets();
    const lab = new DrillLab({ root, directory, networks, timingProfile, stackFile, secrets });
    const signal = options.signal ?? new AbortController().signal;
    return new Stage(options, lab, stackFile, signal, release);
  }

  /**
   * Deploys the cluster at the first call, and waits until every pod is ready.
   * @param options of a first `pulumi up` without the policy pack
   * @throws LabError if the deployment fails, or a pod does not become ready
   */
  public async cluster(stackFile = this.stackFile, options?: readonly string[]): Promise<Cluster> {
    if (this.#cluster === undefined) {
      await this.lab.start();
      this.lab.configure(stackFile);
      this.signal.throwIfAborted();
      const { code, output } = await (options ? this.lab.upAgain(...options) : this.lab.up());
      this.signal.throwIfAborted();
      if (code !== 0) throw new LabError(`'pulumi up' failed with exit code ${code}:\n${output}`);
      this.#cluster = new Cluster(this.options.root, this.lab, await this.lab.outputs());
    }
    await this.#settled(this.#cluster);
    return this.#cluster;
  }

  /** The owner of that cluster, with its passphrase, a bucket, and what `hybrid init` writes for backups. */
  public owner(): Promise<Owner> {
    return (this.#owner ??= this.#openOwner());
  }

  async #openOwner(): Promise<Owner> {
    const { lab } = this;
    const [missing] = missingForOwner();
    if (missing !== undefined) throw new CannotRunError(missing);
    this.#bucket = new DrillBucket(lab.bucketHost);
    await Promise.all([this.#bucket.started(), writeBackupSettings(lab.project)]);
    const { PULUMI_CONFIG_PASSPHRASE } = lab.forOperators.env;
    return new Owner(this, { ...lab.vendors.variables, PULUMI_CONFIG_PASSPHRASE });
  }

  async #settled(cluster: Cluster): Promise<void> {
    const deadline = performance.now() + timeoutSeconds * 1_000;
    const isReady = async () => isSettled(await clusterView(cluster.client()));
    // The API server may be unavailable for a while.
    while (!(await isReady().catch(() => false))) {
      if (performance.now() > deadline) {
        const logs = path.join(this.lab.directory, "log");
        throw new LabError(`pods not ready after ${timeoutSeconds} s. Logs: ${logs}`);
      }
      await sleep(500, undefined, { signal: this.signal });
    }
  }

  /** Ends every process of the lab and removes its directory. */
  public async close(): Promise<void> {
    this.#cluster?.close();
    this.#bucket?.close();
    await this.lab.remove();
    this.release();
  }
}

/** Works on an empty lab in the checkout, which is removed afterwards. */
export async function withStage<T>(
  name: string,
  signal: AbortSignal,
  work: (stage: Stage) => Promise<T>,
): Promise<T> {
  const directory = path.join(checkout, ".lab", "drills", name);
  const stage = await Stage.open({ root: checkout, directory, signal });
  return work(stage).finally(() => stage.close());
}
