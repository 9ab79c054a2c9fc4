import { setTimeout as sleep } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { FixableError } from "../../../base/fixableError";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import {
  clientCertificate,
  type CertificateAuthority,
} from "../../shared/certificates/clientCertificate";
import { validFor } from "../../shared/certificates/validity";
import { errorHook, report, resourceHook } from "../../shared/run/hooks";
import { probeApiServer } from "./apiServer";
import { ChangeLock } from "./changeLock";
import type { StatusClients } from "./clusterStatus";
import { awaitControlPlanes } from "./controlPlaneGate";
import { listEtcdMembers } from "./etcdMembers";
import type { GatePhase, GateRequest, GateSettings } from "./gateRequest";
import { isNewCluster, isUnconfigured, rejectSecondBootstrap } from "./newCluster";
import { awaitWorker, workerProblem, type WorkerRequest } from "./workerGate";
import { platformOfState } from "../../shared/run/platform";
import { deployedResources } from "../../../base/pulumi/stackState";

/** The authorities that sign the gate's own short-lived client certificates. */
export interface Authorities {
  readonly kubernetes: CertificateAuthority;
  readonly talos: CertificateAuthority;
}

export interface GateHooksArgs {
  readonly settings: GateSettings;
  /**
   * All control planes of the stack file in the order in which they join. A function, because the
   * hooks of the first control plane are created before the last control plane.
   */
  readonly controlPlanes: () => readonly {
    readonly name: string;
    readonly address: pulumi.Output<string>;
  }[];
  readonly authorities: pulumi.Output<Authorities>;
}

const certificateMarginSeconds = 60;
/** Longer than the timeouts of all providers, for a change that never reports its end. */
const longestChangeSeconds = 30 * 60;
const configurationType = "talos:machine/configurationApply:ConfigurationApply";

/** The value of an output. An output whose resource has failed never resolves, so there is a timeout. */
export async function valueOf<T>(output: pulumi.Output<T>, timeoutSeconds: number): Promise<T> {
  const timer = new AbortController();
  const value = new Promise<T>((resolve) => {
    output.apply(resolve);
  });
  const timeout = sleep(timeoutSeconds * 1_000, undefined, { signal: timer.signal }).then(() => {
    throw new FixableError(
      `the cluster's certificate authorities are not available after ${timeoutSeconds} s`,
      "see the errors of other resources in this run",
    );
  });
  try {
    return await Promise.race([value, timeout]);
  } finally {
    timer.abort();
    await timeout.catch(() => undefined);
  }
}

/** URN of another node's configuration, from the URN of a resource below a node component. */
const configurationUrn = (urn: string, nodeName: string): string =>
  urn.replace(/\$[^$]*::[^:]*$/, `$${configurationType}::${nodeName}`);

/**
 * Resource hooks that change nodes one at a time, and control planes only while the others are ready.
 * The engine runs them in updates, not in a preview or a destroy. Dependent resources wait for them.
 *
 * If the hook after a change fails, the next run treats the change as complete. Each change therefore
 * also checks the control planes before it starts, and the first one of a run requires that they stay
 * ready.
 */
export class GateHooks {
  readonly #name: string;
  readonly #args: GateHooksArgs;
  readonly #lock: ChangeLock;
  readonly #addresses = new Map<string, string>();
  /** Whether the control planes have stayed ready once in this run. */
  #isStable = false;
  /** URNs of the first control plane's resources, if the cluster does not exist yet, and of machines without a machine config. */
  readonly #ungated = new Set<string>();

  public constructor(name: string, args: GateHooksArgs) {
    const { timeoutSeconds, settleSeconds } = args.settings;
    this.#name = name;
    this.#args = args;
    this.#lock = new ChangeLock(2 * (timeoutSeconds + settleSeconds) + longestChangeSeconds);
  }

  /** Hooks of the bootstrap: no etcd runs before it, and the control plane is ready after it. */
  public bootstrap(nodeName: string): pulumi.ResourceHookBinding {
    const before = resourceHook(`${this.#name}-${nodeName}-bootstrap-before`, async ({ urn }) => {
      const request = await this.#request(nodeName, "bootstrap", urn);
      await rejectSecondBootstrap(request, pulumi.getStack());
    });
    const after = resourceHook(`${this.#name}-${nodeName}-bootstrapped`, async ({ urn }) => {
      await awaitControlPlanes(await this.#request(nodeName, "bootstrap", urn));
      // A new cluster has no change of an earlier run to wait for.
      this.#isStable = true;
    });
    return { beforeCreate: [before], afterCreate: [after] };
  }

  /** Hooks of a control plane's machine, which some updates power off. */
  public machine(nodeName: string): pulumi.ResourceHookBinding {
    return {
      beforeUpdate: [this.#before("machine-before", nodeName, "before-change")],
      afterUpdate: [this.#after("machine-after", nodeName, "after-change")],
      onError: [this.#onError("machine-failed", nodeName)],
    };
  }

  /** Hooks of a control plane's configuration. */
  public configuration(nodeName: string): pulumi.ResourceHookBinding {
    return {
      beforeCreate: [this.#before("join-before", nodeName, "before-join")],
      afterCreate: [this.#after("join-after", nodeName, "after-join")],
      beforeUpdate: [this.#before("change-before", nodeName, "before-change")],
      afterUpdate: [this.#after("change-after", nodeName, "after-change")],
      onError: [this.#onError("change-failed", nodeName)],
    };
  }

  /**
   * Hooks of a worker's server or configuration. New workers start in parallel. A run waits only for a
   * worker that was ready before its change, so that a change can repair one.
   *
   * @param part tells the hooks of one worker apart
   */
  public worker(
    nodeName: string,
    part: "configuration" | "machine",
    address: () => pulumi.Output<string>,
  ): pulumi.ResourceHookBinding {
    const prefix = `${this.#name}-${nodeName}-${part}`;
    const request = async (urn: string): Promise<WorkerRequest> => ({
      ...(await this.#request(nodeName, "after-change", urn)),
      address: await valueOf(address(), this.#args.settings.timeoutSeconds),
    });
    let wasReady = false;
    const before = resourceHook(`${prefix}-before`, async (update) => {
      const { urn } = update;
      await guardDatabases(nodeName, update);
      await this.#lock.acquire(urn, nodeName, report);
      try {
        const problem = await workerProblem(await request(urn));
        wasReady = problem === undefined;
        if (!wasReady)
          report(`${nodeName}: the run does not wait for this node, because ${problem}`);
      } catch (error) {
        this.#lock.release(urn);
        throw error;
      }
    });
    const after = resourceHook(`${prefix}-after`, async ({ urn }) => {
      try {
        if (wasReady) await awaitWorker(await request(urn));
        this.#lock.release(urn);
      } catch (error) {
        this.#lock.release(urn, `${nodeName} did not become ready after its change`);
        throw error;
      }
    });
    const onError = [this.#onError(`${part}-failed`, nodeName)];
    return { beforeUpdate: [before], afterUpdate: [after], onError };
  }

  #before(step: string, nodeName: string, phase: GatePhase): pulumi.ResourceHook {
    return resourceHook(`${this.#name}-${nodeName}-${step}`, async (update) => {
      const { urn } = update;
      if (phase === "before-change") await guardDatabases(nodeName, update);
      await this.#lock.acquire(urn, nodeName, report);
      try {
        await this.#pass(nodeName, phase, urn);
      } catch (error) {
        // Nothing was changed, so other control planes may still change.
        this.#lock.release(urn);
        throw error;
      }
    });
  }

  #after(step: string, nodeName: string, phase: GatePhase): pulumi.ResourceHook {
    return resourceHook(`${this.#name}-${nodeName}-${step}`, async ({ urn }) => {
      try {
        await this.#pass(nodeName, phase, urn);
        this.#lock.release(urn);
      } catch (error) {
        this.#lock.release(urn, `${nodeName} did not become ready after its change`);
        throw error;
      }
    });
  }

  #onError(step: string, nodeName: string): pulumi.ErrorHook {
    return errorHook(`${this.#name}-${nodeName}-${step}`, ({ urn }) => {
      this.#lock.release(urn, `The change of ${nodeName} failed; see its error in this run`);
      return false;
    });
  }

  async #pass(nodeName: string, phase: GatePhase, urn: string): Promise<void> {
    const request = await this.#request(nodeName, phase, urn);
    if (phase.startsWith("before") && (await isNewCluster(request))) this.#ungated.add(urn);
    if (this.#ungated.has(urn)) return;
    await awaitControlPlanes(request);
    // Every later change of this run either keeps the control planes ready or fails the run.
    this.#isStable = true;
    // The update that completes a new machine precedes its machine config, so it cannot make the node ready.
    const isMachine = [resourceType.server, resourceType.homeVm].some((type) =>
      urn.includes(`$${type}::`),
    );
    if (phase === "before-change" && isMachine && (await isUnconfigured(request)))
      this.#ungated.add(urn);
  }

  async #request(nodeName: string, phase: GatePhase, urn: string): Promise<GateRequest> {
    const controlPlanes = this.#args.controlPlanes();
    for (const { name, address } of controlPlanes) {
      address.apply((value) => this.#addresses.set(name, value));
    }
    return {
      ...this.#args.settings,
      controlPlanes: () =>
        controlPlanes.map(({ name }) => ({ name, address: this.#addresses.get(name) })),
      nodeName,
      phase,
      mustStayReady: phase !== "bootstrap" && (phase.startsWith("after") || !this.#isStable),
      clients: await this.#clients(),
      updateCommand: (name) => `pulumi up --target '${configurationUrn(urn, name)}'`,
      log: report,
    };
  }

  async #clients(): Promise<StatusClients> {
    const { timeoutSeconds, settleSeconds } = this.#args.settings;
    const authorities = await valueOf(this.#args.authorities, timeoutSeconds);
    const validity = validFor(timeoutSeconds + settleSeconds + certificateMarginSeconds);
    const [kubernetes, talos] = await Promise.all([
      clientCertificate(authorities.kubernetes, "O=system:masters,CN=hybrid-gate", validity),
      clientCertificate(authorities.talos, "O=os:reader,CN=hybrid-gate", validity),
    ]);
    return { kubernetes, talos, probeApiServer, listEtcdMembers };
  }
}

/** Refuses an update that would end a database on no volume. Only an application can have one. */
async function guardDatabases(node: string, update: pulumi.ResourceHookArgs): Promise<void> {
  await platformOfState(await deployedResources())?.guardNodeUpdate(node, update);
}
