import { ApiError } from "../../../components/shared/kubernetes/connection";
import { messageOf } from "../../../base/messageOf";
import { queueProxy } from "../../../platform/apps/model/scaleToZero";
import { NotYet } from "../../base/wait";
import { nodeNameOf, uidOf } from "../../stack/cluster/objects";
import type { StackContext } from "../../stack/context";
import {
  type ContainerRun,
  failureOf,
  type LogLine,
  logCall,
  parseLine,
  runsOf,
  logTimeOf,
} from "./containerLog";
import { containersIn, containersNamed, containerObstacle, type PodContainer } from "./containers";
import { type DeployedApp, podsOfApp } from "./deployedApp";

/** A line of a container, or with `isNote` one about it. */
export interface LogEntry extends LogLine {
  readonly container: PodContainer;
  readonly isNote?: true;
}

export interface LogSelection {
  readonly container: string | undefined;
  readonly since: Date | undefined;
  readonly tail: number | undefined;
  /** Only the runs before the last restart. */
  readonly previous: boolean;
}

const keyOf = ({ pod, name }: PodContainer): string => `${uidOf(pod)}/${name}`;

/** A stream whose connection has died looks like a quiet one, so it is opened again after this time. */
const quietSeconds = 60;

/** Sorts after every time. */
const atTheEnd = "9";

/** Reads the logs of all containers of an application as one, across their restarts. */
export class LogReader {
  /** By container, the time of its newest line that was read. */
  readonly #readUntil = new Map<string, string>();
  /** Runs that have ended and were read, and notes that were given. */
  readonly #done = new Set<string>();
  /** Whether the log of a container could not be read. */
  public isIncomplete = false;

  public constructor(
    private readonly app: DeployedApp,
    private readonly selection: LogSelection,
  ) {}

  /** @throws UsageError with `mustExist`, if no pod has the container of `--container` */
  public async containers({ mustExist = false } = {}): Promise<readonly PodContainer[]> {
    const all = (await podsOfApp(this.app)).flatMap(containersIn);
    const { container } = this.selection;
    if (container !== undefined)
      return mustExist
        ? containersNamed(all, container)
        : all.filter(({ name }) => name === container);
    return all.filter(({ name }) => this.app.kind !== "knative" || name !== queueProxy.name);
  }

  /** What the containers have written until now, in the order of time. */
  public async history(containers: readonly PodContainer[]): Promise<readonly LogEntry[]> {
    const entries = (await Promise.all(containers.map((container) => this.#historyOf(container))))
      .flat()
      .toSorted((a, b) => Number(a.time > b.time) - Number(a.time < b.time));
    const lines = entries.filter(({ isNote }) => !isNote);
    const { tail = Infinity } = this.selection;
    const lastOmitted = lines[lines.length - tail - 1];
    return lastOmitted ? entries.slice(entries.indexOf(lastOmitted) + 1) : entries;
  }

  /** Continues after `history`, also with later runs and pods, and after an outage of any length. */
  public async follow(
    print: (entry: LogEntry) => void,
    { wait, interruption }: Pick<StackContext, "wait" | "interruption">,
  ): Promise<void> {
    const open = new Map<string, { readonly end: AbortController; heardAt: number }>();
    let refusal: Error | undefined;
    const look = async (): Promise<NotYet> => {
      if (refusal) throw refusal;
      for (const { end, heardAt } of open.values())
        if (wait.clock.milliseconds() - heardAt > quietSeconds * 1_000) end.abort();
      for (const container of await this.containers()) {
        const key = keyOf(container);
        if (open.has(key)) continue;
        const stream = { end: new AbortController(), heardAt: wait.clock.milliseconds() };
        open.set(key, stream);
        const heard = (entry: LogEntry): void => {
          stream.heardAt = wait.clock.milliseconds();
          print(entry);
        };
        void this.#stream(container, heard, AbortSignal.any([interruption, stream.end.signal]))
          .catch((error: unknown) => (refusal = error as Error))
          .finally(() => open.delete(key));
      }
      return new NotYet();
    };
    await wait.until(look, {
      what: "new lines",
      seconds: Infinity,
      pollSeconds: 1,
      isSilent: true,
    });
  }

  #since(container: PodContainer): string {
    const { since } = this.selection;
    return this.#readUntil.get(keyOf(container)) ?? (since ? logTimeOf(since) : "");
  }

  #advance(container: PodContainer, { time }: LogLine): void {
    if (time > this.#since(container)) this.#readUntil.set(keyOf(container), time);
  }

  /** Gives each note once. */
  #note(container: PodContainer, text: string, id = text, time = atTheEnd): readonly LogEntry[] {
    const key = `${keyOf(container)} ${id}`;
    if (this.#done.has(key)) return [];
    this.#done.add(key);
    return [{ container, time, text, isNote: true }];
  }

  #end(container: PodContainer, run: ContainerRun, time: string): readonly LogEntry[] {
    if (run.end !== undefined) this.#done.add(run.id);
    const failure = failureOf(run);
    return failure === undefined ? [] : this.#note(container, failure, run.id, time);
  }

  #obstacle(container: PodContainer): readonly LogEntry[] {
    const obstacle = containerObstacle(container);
    // The note of the crash has more.
    const isUsual = /^($|ContainerCreating|PodInitializing|CrashLoopBackOff)/.test(obstacle);
    return isUsual ? [] : this.#note(container, `has not started: ${obstacle}`);
  }

  #unreadable(container: PodContainer, error: unknown): readonly LogEntry[] {
    if (error instanceof ApiError && [401, 403].includes(error.status)) throw error;
    // The pod or the run has just been removed.
    if (error instanceof ApiError && [400, 404].includes(error.status)) return [];
    this.isIncomplete = true;
    const text = `no log from the node ${nodeNameOf(container.pod)}: ${messageOf(error)}`;
    return this.#note(container, text, "unreadable");
  }

  async #historyOf(container: PodContainer): Promise<readonly LogEntry[]> {
    const { tail, previous } = this.selection;
    const since = this.#since(container);
    const all = runsOf(container);
    const ended = all.filter((run) => run.isPrevious || failureOf(run) !== undefined);
    let entries: readonly LogEntry[] = [];
    try {
      for (const run of previous ? ended.slice(-1) : all) {
        const { path, query } = logCall(this.app, container, run, since);
        // One line shows where `follow` continues.
        const tailLines = tail === undefined ? undefined : String(Math.max(1, tail));
        const call = { method: "GET", path, query: { ...query, tailLines } } as const;
        const lines = (await this.app.cluster.askText(call))
          .split("\n")
          .flatMap((line) => parseLine(line) ?? [])
          .filter(({ time }) => time >= since);
        for (const line of lines) this.#advance(container, line);
        // The status has whole seconds.
        const finished = parseLine(run.end?.finishedAt ?? "")?.time ?? "";
        const endTime = [finished, lines.at(-1)?.time ?? ""].toSorted().at(-1) ?? "";
        entries = [
          ...entries,
          ...lines.map((line) => ({ ...line, container })),
          ...this.#end(container, run, endTime).filter(({ time }) => time >= since),
        ];
      }
      return [...entries, ...this.#obstacle(container)];
    } catch (error) {
      return [...entries, ...this.#unreadable(container, error)];
    }
  }

  async #stream(
    container: PodContainer,
    print: (entry: LogEntry) => void,
    signal: AbortSignal,
  ): Promise<void> {
    try {
      for (const run of runsOf(container).filter(({ id }) => !this.#done.has(id))) {
        const since = this.#since(container);
        const { path, query } = logCall(this.app, container, run, since);
        const follow = String(run.end === undefined);
        let time = "";
        for await (const text of this.app.cluster.lines(path, { ...query, follow }, signal)) {
          // A carriage return also ends a line of the stream.
          const line = parseLine(text) ?? { time, text };
          ({ time } = line);
          if (time <= since) continue;
          this.#advance(container, line);
          print({ ...line, container });
        }
        this.#end(container, run, atTheEnd).forEach(print);
      }
      this.#obstacle(container).forEach(print);
    } catch (error) {
      // Any other error is one of the connection, and the next stream continues.
      if (error instanceof ApiError) this.#unreadable(container, error).forEach(print);
    }
  }
}
