import { EventEmitter, once } from "node:events";
import { setImmediate as nextTurn } from "node:timers/promises";
import type { JsonObject } from "../../../../base/json";
import { readyPodsDuring } from "../../grounds/cluster/readyPods";

const pod = (uid: string, status = "True", metadata: JsonObject = {}): JsonObject => ({
  metadata: { uid, ...metadata },
  status: { conditions: [{ type: "Ready", status }] },
});

function countsOf(...events: readonly (readonly [type: string, object: JsonObject])[]) {
  const api = {
    ask: () => Promise.resolve({ items: [pod("a"), pod("b")] }),
    async *lines(): AsyncGenerator<string> {
      for (const [type, object] of events) yield JSON.stringify({ type, object });
      await new Promise(() => undefined);
    },
  };
  return readyPodsDuring(api, "dns", {}, () => nextTurn());
}

it("reports a moment in which all pods are deleted, terminating or not ready", async () => {
  const counts = await countsOf(
    ["DELETED", pod("a")],
    ["ADDED", pod("c", "False")],
    ["MODIFIED", pod("b", "True", { deletionTimestamp: "2026-01-01T00:00:00Z" })],
    ["MODIFIED", pod("c")],
  );
  expect(counts).toEqual([2, 1, 0, 1]);
});

it("fails if the watch ends before the work", async () => {
  await expect(countsOf(["ERROR", { message: "too old" }])).rejects.toThrow("ended early: too old");
});

it("goes on after a restart of the API server", async () => {
  let starts = 0;
  const events = new EventEmitter();
  const api = {
    ask: () => Promise.resolve({ items: [pod("a"), pod("b")] }),
    async *lines(): AsyncGenerator<string> {
      starts += 1;
      if (starts === 1) throw new Error("aborted");
      yield JSON.stringify({ type: "DELETED", object: pod("a") });
      events.emit("seen");
      await new Promise(() => undefined);
    },
  };
  expect(await readyPodsDuring(api, "dns", {}, () => once(events, "seen"))).toEqual([2, 1]);
});
