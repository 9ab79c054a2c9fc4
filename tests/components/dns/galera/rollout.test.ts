import { rollOutGalera } from "../../../../components/galeraDns/galera/rollout";
import type { Call } from "../../../../components/shared/kubernetes/connection";
import { configHashKey } from "../../../../components/shared/workloads/configHash";
import type { Json, JsonObject } from "../../../../base/json";

jest.mock("node:timers/promises", () => ({ setTimeout: () => Promise.resolve() }));
jest.mock("../../../../components/shared/run/hooks", () => ({ report: () => undefined }));

const ready = { conditions: [{ type: "Ready", status: "True" }] };
const waiting = (reason: string) => ({ waiting: { reason } });
const states = (mariadb: JsonObject, agent: JsonObject = { running: {} }) => ({
  containerStatuses: [
    { name: "mariadb", state: mariadb },
    { name: "agent", state: agent },
  ],
});

/** Runs the rollout while the last pod has this status. At the second look, all pods are ready. @returns its deletions */
async function deletions(status: JsonObject, revision = "old", template = "digest") {
  const calls: Call[] = [];
  let looks = 0;
  const pod = (index: number): Json => {
    const isOdd = index === 2 && looks === 1;
    const labels = { "controller-revision-hash": isOdd ? revision : "new" };
    return {
      metadata: { name: `galera-${index}`, labels, resourceVersion: "7" },
      spec: { containers: [{ name: "mariadb", image: "mariadb:x y" }] },
      status: isOdd ? status : ready,
    };
  };
  const ask = (call: Call): Promise<Json> => {
    if (call.method === "DELETE") calls.push(call);
    if (!call.path.endsWith("/statefulsets")) return Promise.resolve({ items: [0, 1, 2].map(pod) });
    looks += 1;
    const annotations = { [configHashKey]: looks === 1 ? template : "digest" };
    const spec = { replicas: 3, template: { metadata: { annotations } } };
    const set = { metadata: { name: "galera" }, spec, status: { updateRevision: "new" } };
    return Promise.resolve({ items: [set] });
  };
  await rollOutGalera({ ask }, "digest");
  expect(looks).toBe(2);
  return calls;
}

describe("the rollout of Galera", () => {
  const crashes = states(waiting("CrashLoopBackOff"));

  it.each<[string, JsonObject]>([
    ["lacks its image", states(waiting("ImagePullBackOff"))],
    ["crashes", crashes],
    ["was killed for its memory", states({ terminated: { exitCode: 137 } })],
    ["fits no node", { conditions: [{ type: "PodScheduled", reason: "Unschedulable" }] }],
    ["fails to initialize", { initContainerStatuses: [{ state: waiting("ErrImagePull") }] }],
  ])("deletes an outdated pod that %s, unless it has changed since", async (_, status) => {
    const body = { preconditions: { resourceVersion: "7" } };
    expect(await deletions(status)).toEqual([
      { method: "DELETE", path: "/api/v1/namespaces/dns/pods/galera-2", body },
    ]);
  });

  it.each<[string, ...Parameters<typeof deletions>]>([
    ["a state transfer", states({ running: {} })],
    [
      "a state transfer beside a crashed agent",
      states({ running: {} }, waiting("CrashLoopBackOff")),
    ],
    ["a pod that is starting", states(waiting("PodInitializing"))],
    ["a ready pod", ready],
    ["a current pod that crashes", crashes, "new"],
    ["the operator, which has not written the template yet", crashes, "old", "former"],
  ])("waits for %s", async (_, ...state) => {
    expect(await deletions(...state)).toEqual([]);
  });

  it("fails at once for a current pod whose image cannot exist", async () => {
    await expect(deletions(states(waiting("InvalidImageName")), "new")).rejects.toThrow(
      'got "mariadb:x y". Fix: correct dns.versions.mariaDb',
    );
  });
});
