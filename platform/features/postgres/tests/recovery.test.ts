import type { JsonObject } from "../../../../base/json";
import { closeFakes, deployedProject, FakeCluster } from "../../../../tests/support/fakeCluster";
import { fakeContext, fakeMachine } from "../../../../tests/support/runHybrid";
import { cnpgApi } from "../databases";
import { awaitRecovery, removeRecovery } from "../recovery";
import { pathOf, Session } from "../session";

afterEach(closeFakes);

const past = pathOf(cnpgApi, "clusters", "main-past");
const own = { metadata: { labels: { "cnpg.io/cluster": "main-past" } } };

/** A temporary cluster that is changed after some minutes. */
async function recovery(
  minutes: number,
  path: string,
  change: JsonObject,
  interruption = new AbortController(),
) {
  const fake = await FakeCluster.start();
  fake.set(past, {});
  const machine = fakeMachine({ programs: { kubectl: () => ({}) } });
  // Each look takes a minute.
  const clock = {
    ...machine.clock,
    sleep: async () => {
      await machine.clock.sleep(60_000);
      if (machine.clock.milliseconds() >= minutes * 60_000) fake.set(path, change);
    },
  };
  const place = {
    directory: deployedProject(fake),
    stack: "main",
    interruption: interruption.signal,
  };
  const log = jest.fn();
  return { fake, log, session: new Session(fakeContext(place, { ...machine, clock }), log) };
}

it.each<[string, JsonObject, readonly string[]]>([
  [
    "is being created",
    { "volume.kubernetes.io/selected-node": "home-0" },
    ["PATCH persistentvolumes/disk"],
  ],
  ["has no node yet", {}, []],
])("after Ctrl-C, a recovery leaves no disk if its claim %s", async (_, annotations, patches) => {
  const claim = pathOf("v1", "persistentvolumeclaims", "main-past-1");
  const interruption = new AbortController();
  const { fake, session } = await recovery(
    1,
    claim,
    { spec: { volumeName: "disk" } },
    interruption,
  );
  fake.set(claim, own, { metadata: { annotations } });
  fake.set("/api/v1/persistentvolumes/disk", {});
  interruption.abort();
  await removeRecovery(session.uninterrupted, "main-past");
  expect(fake.changes).toEqual([...patches, "DELETE clusters/main-past"]);
});

describe("a recovery", () => {
  async function waitWithPod(minutes: number, status: JsonObject): Promise<unknown> {
    const ready = { status: { conditions: [{ type: "Ready", status: "True" }] } };
    const { fake, session, log } = await recovery(minutes, past, ready);
    fake.set(pathOf("v1", "pods", "main-past-1"), own, { status });
    await awaitRecovery(session, "main-past", "another moment", "main");
    return log.mock.calls;
  }

  it("names once why its pod finds no node", async () => {
    const conditions = [{ reason: "Unschedulable", message: "1 Insufficient memory" }];
    expect(await waitWithPod(3, { conditions })).toEqual([["  1 Insufficient memory"]]);
  });

  it("of 20 minutes completes if its pod runs", async () => {
    expect(await waitWithPod(20, { phase: "Running" })).toEqual([]);
  });

  it.each([
    ["Pending", "main-past: a pod has not started in 15 minutes"],
    ["Failed", "main: the recovery failed"],
  ])("of 20 minutes stops if its pod is %s", async (phase, message) => {
    await expect(waitWithPod(20, { phase })).rejects.toThrow(message);
  });
});
