import { setTimeout as sleep } from "node:timers/promises";
import { Connection } from "../../../components/kubernetes/connection";
import { type Json, textAt } from "../../../config/json";
import { type ExportedState, unwrapSecrets } from "../../../config/pulumi/state";
import type { StackContext } from "../../stack/context";
import type { Plan, PlannedResource } from "../guard/plan";
import { EngineSteps } from "../../stack/state/engineOutput";
import type { ClusterReader } from "../../health/pods/podReport";
import { WaitReport } from "./waitReport";

const pollSeconds = 2;
/** Most steps end sooner, and cause no request. */
const quietSeconds = 6;
const reconnectSeconds = 30;
/** Time for the engine to start the steps that follow a completed one. */
const idleSeconds = 4;

type Reader = ClusterReader & Pick<Connection, "close">;

/** The kubeconfig of the provider in a decrypted state. The stack has no outputs before its first deployment ends. */
export function providerKubeconfig({ deployment }: ExportedState, cluster: string): string {
  const provider = deployment.resources.find(({ urn }) =>
    urn.endsWith(`$pulumi:providers:kubernetes::${cluster}`),
  );
  return textAt(unwrapSecrets(provider?.inputs) as Json, "kubeconfig");
}

/** Reads the state afresh, because the engine is writing it. */
export const providerConnection = async (
  { pulumi, settings }: Pick<StackContext, "pulumi" | "settings">,
  signal: AbortSignal,
): Promise<Reader> =>
  Connection.fromKubeconfig(
    providerKubeconfig(await pulumi.with({ signal }).decryptedState(), settings.cluster.name),
  );

export interface WatchOptions {
  readonly plan: Plan;
  readonly connect: (signal: AbortSignal) => Promise<Reader>;
  readonly say: (text: string) => void;
  /** Interrupts the engine. It is called at most once. */
  readonly stop: () => void;
}

/** The engine prints the type without its version: `kubernetes:apps/v1:Deployment` can be `kubernetes:apps:Deployment`. */
const unversioned = (step: string): string => step.replace(/\/[^:\s]*:/, ":");

/** Shows why a deployment waits, and stops it when it waits for nothing but wrong images. */
export class DeploymentWatch {
  public readonly steps = new EngineSteps();
  /** The images for which it has stopped the engine. */
  public wrongImages: readonly string[] = [];
  /** Whether a step had failed before that. */
  public hasOtherFailures = false;
  readonly #planned: ReadonlyMap<string, PlannedResource>;
  readonly #waits = new Map<string, { readonly start: number; readonly report: WaitReport }>();
  readonly #end = new AbortController();
  #api: Reader | undefined;
  #nextConnection = 0;
  #idle = { status: "", since: 0 };

  public constructor(private readonly options: WatchOptions) {
    this.#planned = new Map(
      options.plan.resources
        .filter(({ type, after }) => type.startsWith("kubernetes:") && after !== undefined)
        .map((resource) => [unversioned(`${resource.type} ${resource.name}`), resource]),
    );
  }

  /** The last reasons of the steps that have not succeeded. */
  public get reasons(): readonly string[] {
    const steps = [...this.steps.failed, ...this.steps.pending];
    return [...new Set(steps.flatMap((step) => this.#waits.get(step)?.report.reasons ?? []))];
  }

  /** Watches while the engine runs. */
  public async during<T>(engine: Promise<T>): Promise<T> {
    const { signal } = this.#end;
    const watch = async (): Promise<never> => {
      for (;;) {
        await sleep(pollSeconds * 1_000, undefined, { signal });
        await this.poll(performance.now() / 1_000);
      }
    };
    watch().catch(() => this.#api?.close());
    try {
      return await engine;
    } finally {
      this.#end.abort();
      this.#api?.close();
    }
  }

  /** @param now in seconds */
  public async poll(now: number): Promise<void> {
    if (this.wrongImages.length > 0) return;
    for (const step of this.steps.pending) {
      // A cluster that does not respond must not end the run.
      const fresh = await this.#observe(step, now).catch(() => []);
      if (this.#end.signal.aborted) return;
      for (const text of fresh) this.options.say(text);
    }
    // An interruption cancels every step in progress, such as a Helm upgrade or the order of a server.
    const { pending, status } = this.steps;
    const images = pending.flatMap((step) => this.#waits.get(step)?.report.wrongImage ?? []);
    const isStuck = images.length > 0 && images.length === pending.length;
    if (!isStuck || status !== this.#idle.status) this.#idle = { status, since: now };
    if (now - this.#idle.since < idleSeconds) return;
    this.wrongImages = [...new Set(images)];
    this.hasOtherFailures = this.steps.failed.size > 0;
    this.options.stop();
  }

  async #observe(step: string, now: number): Promise<readonly string[]> {
    const resource = this.#planned.get(unversioned(step));
    if (resource === undefined) return [];
    const wait = this.#waits.get(step) ?? { start: now, report: new WaitReport(resource) };
    this.#waits.set(step, wait);
    if (now - wait.start < quietSeconds) return [];
    if (this.#api === undefined && now >= this.#nextConnection) {
      this.#nextConnection = now + reconnectSeconds;
      this.#api = await this.options.connect(this.#end.signal);
    }
    return this.#api ? wait.report.observe(this.#api, now - wait.start) : [];
  }
}
