import { hostname } from "node:os";
import { RestoreLease } from "../../../cli/backups/loss/lease";
import { ApiError } from "../../../components/shared/kubernetes/connection";
import { textAt } from "../../../base/json";
import { closeFakes } from "../../support/fakeCluster";
import { fakeMachine } from "../../support/runHybrid";
import { BackupCluster, bucket, wiki } from "../backups/cluster";

afterEach(() => {
  jest.restoreAllMocks();
  closeFakes();
});

const path = "/apis/coordination.k8s.io/v1/namespaces/wiki/leases/hybrid-restore-data";
const start = (): Promise<BackupCluster> =>
  BackupCluster.start({ appBackups: bucket, apps: [wiki] });
const heldBy = (holderIdentity: string, renewTime = "0") => ({
  spec: { holderIdentity, renewTime },
});

it("refuses a second restore of an application while the first renews its lease", async () => {
  const cluster = await start();
  cluster.api.set(path, heldBy("laptop 7 a"));
  const onPause = (seconds: number): void => {
    cluster.api.set(path, heldBy("laptop 7 a", String(Math.floor(seconds / 10))));
  };
  const { code, stderr } = await cluster.hybrid("app restore wiki --replace", { onPause });
  expect(stderr).toContain("wiki: another command restores it, on laptop (pid 7). Fix: wait");
  expect([code, cluster.api.changes, cluster.api.objects.has(path)]).toEqual([1, [], true]);
});

it.each([
  ["a silent machine", "laptop 7 a", 60],
  ["a killed process of this machine", `${hostname()} 4194305 a`, 0],
])("takes the lease of %s, and gives it up", async (_, holder, seconds) => {
  const cluster = await start();
  cluster.api.set(path, heldBy(holder));
  const context = cluster.context(fakeMachine());
  const waited = await RestoreLease.during(context, "wiki", () => {
    expect(textAt(cluster.api.objects.get(path), "spec", "holderIdentity")).toContain(
      ` ${process.pid} `,
    );
    return Promise.resolve(context.wait.clock.milliseconds() / 1_000);
  });
  expect([waited, cluster.api.objects.has(path)]).toEqual([seconds, false]);
});

it("loses the race for an expired lease", async () => {
  const cluster = await start();
  cluster.api.set(path, heldBy("laptop 7 a"), { metadata: { resourceVersion: "1" } });
  cluster.answer = ({ method, body }) => {
    if (method !== "PATCH" || textAt(body, "metadata", "resourceVersion") !== "1") return undefined;
    cluster.api.set(path, heldBy("runner 8 b"), { metadata: { resourceVersion: "2" } });
    throw new ApiError(409, "Conflict", "the object has been modified");
  };
  await expect(
    RestoreLease.during(cluster.context(), "wiki", () => Promise.resolve()),
  ).rejects.toThrow("on runner (pid 8)");
});

it.each(["before a write", "between the attempts of a write"])(
  "writes nothing after a sleep %s, in which another run took the lease",
  async (moment) => {
    const cluster = await start();
    const sleep = (): boolean => {
      cluster.api.set(path, heldBy("runner 8 b"));
      jest.spyOn(Date, "now").mockReturnValue(Date.now() + 120_000);
      return true;
    };
    const work = RestoreLease.during(cluster.context(), "wiki", async (guarded) => {
      if (moment === "before a write") sleep();
      else cluster.api.dropOnce(({ method }) => method === "DELETE" && sleep());
      await guarded.remove("/apis/apps/v1/namespaces/wiki/deployments/wiki");
    });
    await expect(work).rejects.toThrow("wiki: another command has taken over its restore");
    expect([cluster.api.changes, cluster.api.objects.has(path)]).toEqual([[], true]);
  },
);

it("works without a lease for a role that lacks the right", async () => {
  const cluster = await start();
  cluster.answer = (request) => {
    if (request.path.includes("/leases"))
      throw new ApiError(403, "Forbidden", "leases is forbidden");
  };
  expect(await RestoreLease.during(cluster.context(), "wiki", () => Promise.resolve(1))).toBe(1);
});
