import { refuseWithRecord } from "../../../cli/backups/loss/unfinished";
import { ApiError } from "../../../components/shared/kubernetes/connection";
import { recordName, recordNamespace } from "../../../config/run/restoreRun";
import type { JsonObject } from "../../../base/json";
import { closeFakes, deployedProject, FakeCluster } from "../../support/fakeCluster";
import { fakeContext, fakeMachine } from "../../support/runHybrid";

let fake: FakeCluster;

beforeEach(async () => {
  delete process.env["KUBECONFIG"];
  fake = await FakeCluster.start();
});
afterEach(closeFakes);

function setRecord(steps: JsonObject): void {
  const path = `/api/v1/namespaces/${recordNamespace}/configmaps/${recordName}`;
  fake.set(path, { data: { recovery: "{}", ...steps } });
}

function check(machine = fakeMachine()): Promise<void> {
  const context = fakeContext({ directory: deployedProject(fake), stack: "main" }, machine);
  return refuseWithRecord(context, context.cluster);
}

it("warns if the record cannot be read", async () => {
  const machine = fakeMachine();
  fake.answer = ({ path }) => {
    if (path.endsWith(recordName)) throw new ApiError(500, "", "etcd timed out");
    return undefined;
  };
  await check(machine);
  expect(machine.printed.stderr).toMatch(/main: a restore may be unfinished: .*etcd timed out/);
});

it("refuses a change of nodes during a restore from another folder", async () => {
  setRecord({ claims: "" });
  await expect(check()).rejects.toThrow(
    "main: its restore has not ended. Nothing was changed. Fix: hybrid restore --stack main",
  );
});

it("accepts a cluster whose restore has ended", async () => {
  setRecord({ end: "" });
  await expect(check()).resolves.toBeUndefined();
});

it("accepts a cluster that was never restored", async () => {
  await expect(check()).resolves.toBeUndefined();
});

it("accepts a cluster that does not respond", async () => {
  setRecord({ claims: "" });
  fake.down.add(0);
  await expect(check()).resolves.toBeUndefined();
});
