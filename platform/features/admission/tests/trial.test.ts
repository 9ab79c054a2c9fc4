import { thisMachine } from "../../../../cli/base/machine";
import { Wait } from "../../../../cli/base/wait";
import type { Cluster } from "../../../../cli/stack/cluster/cluster";
import type { Call } from "../../../../components/shared/kubernetes/connection";
import { type JsonObject, objectAt, textAt } from "../../../../base/json";
import { type Judge, withTrial } from "../trial";

/* `lab/enforcement.test.ts` has the verdicts of a real API server. */

/** Stores the copies, and warns of a dry run as the signalling one does. */
class Server {
  public readonly copies = new Map<string, JsonObject>();
  public readonly interruption = new AbortController();
  public readonly impatient = this;
  public dryRuns = 0;
  public beforeCreation = (_name: string): void => undefined;

  public create(path: string, copy: JsonObject): Promise<void> {
    const name = textAt(copy, "metadata", "name");
    this.beforeCreation(name);
    this.copies.set(`${path}/${name}`, copy);
    return Promise.resolve();
  }

  public list(path: string, query: Call["query"] = {}): Promise<readonly string[]> {
    const [key = "", value] = String(query["labelSelector"]).split("=");
    const matches = (copy: JsonObject): boolean =>
      value === undefined || objectAt(copy, "metadata", "labels")[key] === value;
    const found = [...this.copies]
      .filter(([own, copy]) => own.startsWith(`${path}/`) && matches(copy))
      .map(([own]) => own);
    return Promise.resolve(found);
  }

  public async ask({ method, path, query, onWarning }: Call): Promise<void> {
    if (method === "DELETE") {
      for (const own of await this.list(path, query)) this.copies.delete(own);
      return;
    }
    this.dryRuns += 1;
    onWarning?.(
      "Validation failed for ValidatingAdmissionPolicy 'trial-hybrid-signals' with binding 'b': judged",
    );
  }

  public trial<Result>(work: (judge: Judge) => Promise<Result>): Promise<Result> {
    const interruption = this.interruption.signal;
    const wait = new Wait(thisMachine.clock, interruption, () => undefined);
    const context = { cluster: this as unknown as Cluster, wait, interruption };
    return withTrial(context, [{ metadata: { name: "hybrid-rule" } }], ["default"], work);
  }
}

const judgeOne = (judge: Judge) => judge("/pods/web", {});

it("gives no verdict if another trial has deleted one of its copies, and leaves those of the other", async () => {
  const server = new Server();
  const other = { metadata: { labels: { "hybrid.cluster/admission-trial": "other" } } };
  let taken = "";
  const trial = server.trial((judge) => {
    [taken = ""] = server.copies.keys();
    server.copies.set(taken, other);
    return judgeOne(judge);
  });
  await expect(trial).rejects.toThrow("another run");
  expect([...server.copies.keys()]).toEqual([taken]);

  // The same as after a kill.
  expect(await server.trial(judgeOne)).toEqual({ refusals: [], reachesWebhook: false });
  expect(server.copies.size).toBe(0);
});

it("ends at the next object after Ctrl-C, and leaves no copy", async () => {
  const server = new Server();
  const trial = server.trial(async (judge) => {
    for (let count = 1; count <= 1_000; count += 1) {
      await judgeOne(judge);
      if (count === 3) server.interruption.abort();
    }
  });
  await expect(trial).rejects.toThrow("aborted");
  expect([server.dryRuns, server.copies.size]).toEqual([3, 0]);
});

it("leaves no copy if the server refuses one", async () => {
  const server = new Server();
  server.beforeCreation = (name) => {
    if (name === "trial-hybrid-signals") throw new Error("forbidden");
  };
  await expect(server.trial(judgeOne)).rejects.toThrow("forbidden");
  expect(server.copies.size).toBe(0);
});
