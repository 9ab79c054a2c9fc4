import { existsSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { replaceFile } from "../../base/replaceFile";
import { messageOf } from "../../base/messageOf";
import { type DesiredLab, emptyLab, type ReadDesired } from "../../simulation/desiredLab";
import { MachineApis } from "../../simulation/machineApi/machineApis";
import type { MachineOperations } from "../../simulation/machineApi/operations";
import { isBusy, type Store } from "../../simulation/store";
import { ControlPlane, isSameCluster } from "../controlPlane/controlPlane";
import { Forwarders } from "../controlPlane/forwarders";
import { type TimingProfile, timings } from "../controlPlane/timing";
import { runControllers } from "../kubernetes/controllers";
import { WatchedClient } from "../kubernetes/watchedClient";
import { devicePlugins } from "../nodes/devicePlugins";
import { Kubelets } from "../nodes/kubelets";
import { realTasksOf } from "../nodes/realPods";
import { simulatedPods } from "../nodes/simulatedPods";
import type { Changes } from "./changes";
import { identityOf } from "./processIdentity";
import { type LabStatus, statusFile } from "./status";

export interface SupervisorOptions {
  readonly directory: string;
  readonly timingProfile: TimingProfile;
  readonly readDesired: ReadDesired;
  /** Changes of the desired state. */
  readonly changes: Changes;
  readonly say: (event: string) => void;
  /** Replaces the operators, whose pods are simulated, while the control plane runs. */
  readonly runOperators?: (client: WatchedClient, signal: AbortSignal) => Promise<void>;
  readonly machineOperations?: Partial<MachineOperations>;
  /** Has the disks that pods mount. */
  readonly world?: Store;
}

/** Changes within this time cause one reconciliation. Also the delay of a retry. */
const debounceMilliseconds = 250;

/** Short locks of the store are normal. A lock is reported after this many consecutive failed reads (about 30 s). */
const lockRetries = 70;

/** A control plane that is ready, and what works on it. */
interface Running {
  readonly client: WatchedClient;
  readonly kubelets: Kubelets;
  readonly controllers: AbortController;
}

/** Runs the control plane, forwarders and kubelets that the simulated machines ask for. */
export class Supervisor {
  readonly #options: SupervisorOptions;
  readonly #forwarders = new Forwarders();
  readonly #machineApis: MachineApis;
  #controlPlane: ControlPlane | undefined;
  #running: Running | undefined;
  #phase: LabStatus["phase"] = "idle";
  #desired = emptyLab;
  #failedReads = 0;
  #readProblem: string | undefined;
  /** Whether the store has another error than a lock, which its holder can release. */
  #isStoreBroken = false;
  #written = "";

  public constructor(options: SupervisorOptions) {
    this.#options = options;
    this.#machineApis = new MachineApis({
      ...options.machineOperations,
      etcdSnapshot: () =>
        this.#controlPlane?.etcdSnapshot() ?? Promise.reject(new Error("etcd does not run")),
    });
  }

  /** Works until the signal, or until the directory of the lab is removed; then it ends every process. */
  public async run(signal: AbortSignal): Promise<void> {
    const { directory, changes, timingProfile } = this.#options;
    const leaseMilliseconds = timings[timingProfile].leaseRenewSeconds * 1_000;
    try {
      this.#writeStatus([]);
      while (!signal.aborted && existsSync(directory)) {
        const problems = await this.#reconcile(signal);
        this.#writeStatus(problems);
        await sleep(debounceMilliseconds, undefined, { signal }).catch(() => undefined);
        const untilRenewal = this.#running?.kubelets.millisecondsUntilRenewal ?? leaseMilliseconds;
        if (problems.length === 0) await changes.next(untilRenewal, signal);
      }
    } finally {
      await this.#machineApis.closeAll();
      await this.#stopControlPlane();
    }
  }

  /** While the store cannot be read, the last desired state applies, so that leases are still renewed. */
  #readDesired(): DesiredLab {
    const { directory, readDesired, changes, say } = this.#options;
    try {
      this.#desired = readDesired();
      this.#failedReads = 0;
      this.#readProblem = undefined;
      this.#isStoreBroken = false;
    } catch (error) {
      this.#failedReads += 1;
      this.#isStoreBroken = !isBusy(error);
      const fix = this.#isStoreBroken
        ? "hybrid lab down, then hybrid lab"
        : "wait, or resume or end the suspended command that holds the lock";
      const problem =
        this.#isStoreBroken || this.#failedReads > lockRetries
          ? `${directory}: the desired state cannot be read: ${messageOf(error)}. Fix: ${fix}`
          : undefined;
      if (problem !== undefined && problem !== this.#readProblem) say(problem);
      this.#readProblem = problem;
      // Releasing a lock triggers no file event, so retry.
      changes.notify();
    }
    return this.#desired;
  }

  /** @returns the problems that it found */
  async #reconcile(signal: AbortSignal): Promise<readonly string[]> {
    const problems: string[] = [];
    const note = (error: unknown): void => void problems.push(messageOf(error));
    const { cluster, apiAddresses, machineApis = [], nodes } = this.#readDesired();
    if (this.#readProblem !== undefined) problems.push(this.#readProblem);
    await this.#machineApis.reconcile(machineApis, cluster?.talosAuthority).catch(note);
    await this.#reconcileControlPlane(cluster, signal).catch(note);
    const [controlPlane, running] = [this.#controlPlane, this.#running];
    if (controlPlane !== undefined && running !== undefined) {
      await controlPlane.addServerNames(apiAddresses).catch(note);
      await this.#forwarders.reconcile(apiAddresses, controlPlane.ports.api).catch(note);
      await running.kubelets.reconcile(nodes).catch(note);
    }
    return [...problems, ...this.#forwarders.status.flatMap(({ problem }) => problem ?? [])];
  }

  async #reconcileControlPlane(cluster: DesiredLab["cluster"], signal: AbortSignal): Promise<void> {
    if (cluster?.etcdHasQuorum !== true) {
      await this.#stopControlPlane();
      this.#phase = cluster === undefined ? "idle" : "noQuorum";
      return;
    }
    const former = this.#controlPlane;
    if (former && !isSameCluster(former, cluster)) await this.#stopControlPlane();
    const { directory, say, timingProfile, runOperators, changes } = this.#options;
    const timing = timings[timingProfile];
    try {
      if (this.#controlPlane === undefined) {
        this.#phase = "starting";
        const onExit = (event: string): void => {
          say(event);
          changes.notify();
        };
        const options = { directory, timing, onExit };
        this.#controlPlane = await ControlPlane.start(cluster, options, former);
        this.#writeStatus([]);
      } else if (this.#running !== undefined) {
        this.#controlPlane.restartExited();
        return;
      }
      await this.#controlPlane.becomeReady(signal);
    } catch (error) {
      this.#phase = "failed";
      throw error;
    }
    const client = WatchedClient.fromKubeconfig(this.#controlPlane.kubeconfig);
    const controllers = new AbortController();
    this.#running = { client, controllers, kubelets: new Kubelets(client, timing) };
    this.#phase = "ready";
    const { signal: ending } = controllers;
    const pods = simulatedPods(realTasksOf(directory), this.#options.world);
    Promise.all([
      runControllers(client, [pods, devicePlugins], { signal: ending, say }),
      runOperators?.(client, ending),
    ]).catch((error: unknown) => {
      say(`the simulated pods have stopped working: ${messageOf(error)}`);
    });
  }

  async #stopControlPlane(): Promise<void> {
    this.#running?.controllers.abort();
    this.#running?.client.close();
    this.#running = undefined;
    await this.#forwarders.closeAll();
    await this.#controlPlane?.stop();
    this.#controlPlane = undefined;
  }

  #writeStatus(problems: readonly string[]): void {
    const { directory, timingProfile } = this.#options;
    const supervisor = identityOf(process.pid);
    if (supervisor === undefined || !existsSync(directory)) return;
    const status: LabStatus = {
      supervisor,
      phase: this.#isStoreBroken ? "failed" : this.#phase,
      timingProfile,
      timing: timings[timingProfile],
      processes: this.#controlPlane?.processes ?? [],
      ...(this.#controlPlane && {
        adminKubeconfig: this.#controlPlane.adminKubeconfig,
        admissionDigest: this.#controlPlane.admissionDigest,
      }),
      forwarders: this.#forwarders.status,
      nodes: {
        known: this.#desired.nodes.length,
        alive: this.#desired.nodes.filter(({ isAlive }) => isAlive).length,
      },
      problems,
    };
    const text = `${JSON.stringify(status, null, 2)}\n`;
    if (text !== this.#written) replaceFile(statusFile(directory), text);
    this.#written = text;
  }
}
