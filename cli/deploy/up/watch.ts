import { NotYet } from "../../base/wait";
import type { ClusterReader } from "../../health/pods/podReport";
import type { StackContext } from "../../stack/context";
import { EngineSteps } from "../../stack/state/engineOutput";
import type { Plan, PlannedResource } from "../guard/plan";
import { WaitReport } from "./waitReport";

const pollSeconds = 2;
/** Most steps end sooner, and cause no request. */
const quietSeconds = 6;
const reconnectSeconds = 30;
/** Time for the engine to start the steps that follow a completed one. */
const idleSeconds = 4;

type WatchContext = Pick<StackContext, "state" | "administrator" | "progress" | "wait">;

/** The engine prints the type without its version: `kubernetes:apps/v1:Deployment` can be `kubernetes:apps:Deployment`. */
const unversioned = (step: string): string => step.replace(/\/[^:\s]*:/, ":");

/** Shows why a deployment waits, and stops it when it waits for nothing but wrong images and empty shares. */
export class DeploymentWatch {
  public readonly steps = new EngineSteps();
  /** The images for which it has stopped the engine. */
  public wrongImages: readonly string[] = [];
  /** The applications with an empty share, for which it has stopped the engine. */
  public withEmptyShares: readonly string[] = [];
  /** Whether a step had failed before that. */
  public hasOtherFailures = false;
  readonly #planned: ReadonlyMap<string, PlannedResource>;
  readonly #waits = new Map<string, { readonly start: number; readonly report: WaitReport }>();
  readonly #end = new AbortController();
  #api: ClusterReader | undefined;
  #connecting: Promise<unknown> | undefined;
  #nextConnection = 0;
  #idle = { status: "", since: 0 };

  /** @param stop interrupts the engine. It is called at most once */
  public constructor(
    private readonly context: WatchContext,
    plan: Plan,
    private readonly stop: () => void,
  ) {
    this.#planned = new Map(
      plan.resources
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
    const { wait } = this.context;
    const look = (): Promise<NotYet> =>
      this.poll(wait.clock.milliseconds() / 1_000).then(() => new NotYet());
    const options = { what: "the engine", seconds: Infinity, pollSeconds, isSilent: true };
    wait.until(look, { ...options, signal: this.#end.signal }).catch(() => undefined);
    try {
      return await engine;
    } finally {
      this.#end.abort();
      // The files of the administrator must exist before the clean-up of the command.
      await this.#connecting;
    }
  }

  /** @param now in seconds */
  public async poll(now: number): Promise<void> {
    if (this.wrongImages.length + this.withEmptyShares.length > 0) return;
    for (const step of this.steps.pending) {
      // A cluster that does not respond must not end the run.
      const fresh = await this.#observe(step, now).catch(() => []);
      if (this.#end.signal.aborted) return;
      for (const text of fresh) this.context.progress.say(text);
    }
    // An interruption cancels every step in progress, such as a Helm upgrade or the order of a server.
    const { pending, status } = this.steps;
    const stuck = pending
      .flatMap((step) => this.#waits.get(step)?.report ?? [])
      .filter(({ wrongImage, withEmptyShare }) => (wrongImage ?? withEmptyShare) !== undefined);
    const isStuck = stuck.length > 0 && stuck.length === pending.length;
    if (!isStuck || status !== this.#idle.status) this.#idle = { status, since: now };
    if (now - this.#idle.since < idleSeconds) return;
    this.wrongImages = [...new Set(stuck.flatMap(({ wrongImage }) => wrongImage ?? []))];
    this.withEmptyShares = [...new Set(stuck.flatMap((report) => report.withEmptyShare ?? []))];
    this.hasOtherFailures = this.steps.failed.size > 0;
    this.stop();
  }

  async #observe(step: string, now: number): Promise<readonly string[]> {
    const resource = this.#planned.get(unversioned(step));
    if (resource === undefined) return [];
    const wait = this.#waits.get(step) ?? { start: now, report: new WaitReport(resource) };
    this.#waits.set(step, wait);
    if (now - wait.start < quietSeconds) return [];
    if (this.#api === undefined && now >= this.#nextConnection) {
      this.#nextConnection = now + reconnectSeconds;
      // The engine is writing the state, which gets the control planes during a first deployment.
      this.context.state.forget();
      const connecting = this.context.administrator();
      this.#connecting = connecting.catch(() => undefined);
      this.#api = (await connecting).cluster.impatient;
    }
    return this.#api ? wait.report.observe(this.#api, now - wait.start) : [];
  }
}
