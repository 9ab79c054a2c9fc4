import { randomBytes } from "node:crypto";
import { ApiError } from "../../../../components/shared/kubernetes/connection";
import { FixableError } from "../../../../base/fixableError";
import {
  copyAnnotation,
  type CopyMark,
  copyPodName,
  unfinishedJobError,
} from "../../../../platform/apps/deployed/copyMark";
import { unmarkedCopyPod } from "../../../../migrations/operations/unmarkedCopy";
import { markedWorkload } from "../../../backups/data/unfinishedJob";
import { Workloads } from "../../../backups/data/workloads";
import { NotYet } from "../../../base/wait";
import type { Application } from "../../../stack/cluster/application";
import { nameOf } from "../../../stack/cluster/objects";
import { cleanScript } from "./scripts";

const beatSeconds = 10;
const podPattern = new RegExp(`^${copyPodName}-[\\da-f]{8}$`);

const textOf = (mark: CopyMark | undefined): string | null =>
  mark ? JSON.stringify(mark, Object.keys(mark).toSorted()) : null;

type Change = (found: CopyMark | undefined) => CopyMark | undefined;

/** Lets one command at a time work on the copy into an application. Each change of the mark is conditional. */
export class CopyLock {
  readonly #run = randomBytes(4).toString("hex");
  /** No other command has this pod, so none can move the files that another has half transferred. */
  public readonly podName = `${copyPodName}-${this.#run}`;
  #beats = 0;
  #timer: NodeJS.Timeout | undefined;

  /** @param stack the value of `--stack`, for the mark */
  public constructor(
    private readonly app: Application,
    private readonly stack?: string,
  ) {}

  /**
   * Takes the mark, unless its command shows signs of life.
   *
   * @param mayContinue whether this command may work on a volume that is incomplete
   * @param isForced it also ends a copy that runs
   * @returns the former mark
   */
  public async acquire(
    mayContinue: (volume: string) => boolean,
    isForced = false,
  ): Promise<CopyMark | undefined> {
    const { app } = this;
    const { mark: seen } = await markedWorkload(app);
    if (seen?.run !== undefined && !isForced) {
      app.log("checking whether an earlier copy still runs …");
      await app.wait.clock.sleep(2.5 * beatSeconds * 1_000, app.interruption);
    }
    const former = await this.#change((found) => {
      const isFree = [undefined, this.#run].includes(found?.run);
      if (!isFree && !isForced && (found?.run !== seen?.run || found?.beat !== seen?.beat)) {
        throw new FixableError(
          `${app.name}: a copy into it is running`,
          "wait for its end, or stop it with Ctrl-C",
        );
      }
      if (found?.incomplete !== undefined && !mayContinue(found.incomplete))
        throw unfinishedJobError(app.name, found);
      return { ...found, run: this.#run, stack: this.stack ?? found?.stack };
    });
    const beat = (): void => void this.hold().catch(() => undefined);
    this.#timer = setInterval(beat, beatSeconds * 1_000).unref();
    return former;
  }

  /** Shows a sign of life, and adds to the mark. @throws Error if another command has taken it */
  public async hold(more: CopyMark = {}): Promise<void> {
    const beat = ++this.#beats;
    await this.#change((found) => {
      if (found?.run === this.#run) return { ...found, ...more, beat };
      throw new FixableError(
        `${this.app.name}: another command has ended this copy`,
        "if you still need it, repeat it",
      );
    });
  }

  /** Starts the application and removes the mark, or leaves both over an incomplete volume. */
  public async release(isIntact: boolean): Promise<void> {
    clearInterval(this.#timer);
    const ifOwn = (next: (own: CopyMark) => CopyMark | undefined) =>
      this.#change((found) => (found?.run === this.#run ? next(found) : found));
    const last = await ifOwn((own) =>
      isIntact ? { run: own.run, stack: own.stack } : { ...own, run: undefined },
    );
    if (last?.run !== this.#run || !isIntact) return;
    await new Workloads(this.app).start();
    await ifOwn(() => undefined);
  }

  /** Removes the mark, when a restore takes the place of the copy. */
  public async forget(): Promise<void> {
    await this.#change(() => undefined);
  }

  /** Deletes the pods of copies, also after Ctrl-C. @param only by default all */
  public async removePods(only?: string): Promise<void> {
    const { app } = this;
    const look = async (): Promise<NotYet | undefined> => {
      const names = (await this.#podNames()).filter((name) => name === (only ?? name));
      for (const name of names) await app.cluster.remove(app.path("core", `pods/${name}`));
      return names.length === 0 ? undefined : new NotYet();
    };
    const fix = "'hybrid status' shows a node that is down";
    await app.wait.until(look, {
      what: "the end of the pod of a copy",
      seconds: 60,
      signal: null,
      fix,
    });
  }

  /**
   * Ends the copy of another command. The application starts again, unless its volume is incomplete.
   *
   * @returns the mark of that copy; undefined if there was none
   */
  public async endEarlier(...how: Parameters<CopyLock["acquire"]>): Promise<CopyMark | undefined> {
    const { app } = this;
    const isMarked = (await markedWorkload(app)).mark !== undefined;
    const former = isMarked ? await this.acquire(...how) : undefined;
    const pods = await this.#podNames();
    // Otherwise the transferred files stay until the next copy, and go into the backups.
    for (const pod of isMarked ? pods : []) {
      const exec = ["exec", `--namespace=${app.name}`, pod, "--", "sh", "-ec", cleanScript];
      await app.cluster.kubectl(exec, { signal: app.interruption }).catch(() => undefined);
    }
    for (const pod of pods) await this.removePods(pod);
    if (isMarked) await this.release(former?.incomplete === undefined);
    return former;
  }

  async #podNames(): Promise<readonly string[]> {
    return (await this.app.pods())
      .map(nameOf)
      .filter((name) => podPattern.test(name) || name === unmarkedCopyPod);
  }

  /** @returns the mark before the change */
  async #change(next: Change): Promise<CopyMark | undefined> {
    for (;;) {
      const { path, resourceVersion, mark } = await markedWorkload(this.app);
      const wanted = next(mark);
      // Also after a change whose response was lost.
      if (textOf(wanted) === textOf(mark)) return mark;
      const annotations = { [copyAnnotation]: textOf(wanted) };
      try {
        const body = { metadata: { resourceVersion, annotations } };
        await this.app.cluster.patch(path, body, { fieldManager: copyPodName });
        return mark;
      } catch (error) {
        if (!(error instanceof ApiError && error.status === 409)) throw error;
      }
    }
  }
}
