import { isResponding } from "../../../cli/deploy/nodes/liveness";
import { ApiError } from "../../../components/shared/kubernetes/connection";
import { closeFakeNodes, FakeNodes, worker } from "../maintenance/fakeNodes";

afterEach(closeFakeNodes);

let fake: FakeNodes;

beforeEach(async () => {
  fake = await FakeNodes.start({ cluster: { gate: { timeoutSeconds: 10 } } });
});

function setReady(status: string): void {
  fake.cluster.set("/api/v1/nodes/worker", { status: { conditions: [{ type: "Ready", status }] } });
}

describe("whether a node responds", () => {
  async function responds(onPause = (): void => undefined): Promise<boolean> {
    const context = await fake.open({}, { onPause });
    return isResponding(context, { ...worker, address: fake.machine("worker").address });
  }

  it("follows its Node while Talos answers", async () => {
    expect(await responds()).toBe(true);
    setReady("False");
    expect(await responds()).toBe(false);
  });

  describe("without an answer of Talos", () => {
    beforeEach(() => fake.machine("worker").talosApi?.close());

    it("is false for a node that has just stopped", async () => {
      const stop = (): void => {
        setReady("Unknown");
      };
      expect(await responds(stop)).toBe(false);
    });

    it("is refused for a running node that this machine does not reach", async () => {
      await expect(responds(fake.beat)).rejects.toThrow("worker is running, but");
    });

    it("ends at a refusal of the API server, and does not wait for it", async () => {
      let pauses = 0;
      const refuse = (): void => {
        pauses += 1;
        fake.cluster.answer = () => Promise.reject(new ApiError(401, "", "Unauthorized"));
      };
      await expect(responds(refuse)).rejects.toThrow("Unauthorized");
      expect(pauses).toBe(1);
    });
  });
});

describe("hybrid replace-node", () => {
  const replace = (words: string, input = "") =>
    fake.hybrid(`replace-node ${words}`, { input, onPause: fake.beat });

  it("names its cluster, drains and resets a worker that responds, and replaces it", async () => {
    const { code, stdout, stderr, output } = await replace("worker", "yes\n");
    expect(stderr).toMatch(/^using the cluster of the stack main at https:/m);
    expect(output.indexOf("using the cluster")).toBeLessThan(output.indexOf("Replace worker?"));
    expect(fake.actions).toEqual(["drain", "reset", "replace", "uncordon"]);
    expect(fake.cluster.changes.filter((one) => one.includes("replace-worker"))).toEqual([
      "POST configmaps/replace-worker",
      "DELETE configmaps/replace-worker",
    ]);
    expect(stdout).toContain("worker is replaced and ready");
    expect(stdout).not.toContain("30 minutes");
    expect(code).toBe(0);
  });

  it("waits for the shutdown after the reset", async () => {
    delete fake.machine("worker").talosApi;
    const { stdout } = await replace("worker --yes");
    expect(stdout).toContain("waited 10 s for the reset of worker: it has not shut down yet");
  });

  it("continues with a warning if the reset fails", async () => {
    fake.failing = "reset";
    const { code, stdout } = await replace("worker --yes");
    expect(stdout).toMatch(/warning: worker is deleted without a reset.*disk error/);
    expect([code, fake.actions]).toEqual([0, ["drain", "replace", "uncordon"]]);
  });

  it("does not reset a lost worker", async () => {
    expect((await replace("worker --lost --yes")).code).toBe(0);
    expect(fake.actions).toEqual(["delete", "replace", "uncordon"]);
  });

  it("cordons the standby's node with a lost primary, until its pod is deleted", async () => {
    const pods = "/api/v1/namespaces/databases/pods";
    fake.cluster.set("/apis/postgresql.cnpg.io/v1/namespaces/databases/clusters/postgres", {
      spec: { instances: 2, postgresql: { synchronous: { number: 1 } } },
    });
    for (const [nodeName, role] of Object.entries({ worker: "primary", cp: "replica" })) {
      const labels = { "cnpg.io/cluster": "postgres", "cnpg.io/instanceRole": role };
      fake.cluster.set(`${pods}/${role}`, { metadata: { labels }, spec: { nodeName } });
    }
    fake.programs["kubectl"] = () => {
      fake.cluster.changes.push("kubectl delete");
      fake.cluster.objects.delete(`${pods}/primary`);
      return {};
    };
    const { code, output } = await replace("worker --lost", "yes\n");
    expect(output).toMatch(/its primary stays on worker.*Replace worker\?/s);
    expect(fake.cluster.changes.filter((change) => /nodes|kubectl/.test(change))).toEqual([
      "PATCH nodes/cp",
      "PATCH nodes/worker",
      "kubectl delete",
      "PATCH nodes/cp",
      "PATCH nodes/worker",
    ]);
    expect(code).toBe(0);
  });

  it.each([
    ["worker", "Not confirmed"],
    ["cp --yes", "cp is the only control plane"],
    ["wroker --yes", "Did you mean 'worker'?"],
  ])("changes nothing for '%s'", async (words, reason) => {
    const { code, stderr } = await replace(words);
    expect(stderr).toContain(reason);
    expect([code, fake.actions, fake.cluster.changes]).toEqual([1, [], []]);
  });
});
