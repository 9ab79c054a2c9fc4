import { readPlan } from "../../../cli/deploy/guard/readPlan";
import type { UpContext } from "../../../cli/deploy/up/context";
import { requireDumpsFor } from "../../../cli/deploy/up/dumps";
import { appDeploymentType } from "../../../platform/apps/deployed/lostDatabases";
import type { JsonObject } from "../../../base/json";
import {
  confirmedAgo,
  databasePod,
  databasePodPath,
  databasePodSpec,
  lossOf,
} from "../../support/lostDatabase";
import { applyType, type PlannedInput, planText, serverType, vmType } from "../planGuard/plans";
import { closeFakeNodes, FakeNodes } from "./fakeNodes";

/* A command that would end the pod of a database on no volume needs the confirmation of a dump. */

afterEach(closeFakeNodes);

async function withDatabase(overrides: object = {}): Promise<FakeNodes> {
  const fake = await FakeNodes.start(overrides);
  fake.cluster.set(databasePodPath, databasePod("worker"));
  const template = { spec: databasePodSpec };
  fake.cluster.set("/apis/apps/v1/namespaces/db/deployments/db", {
    spec: { replicas: 1, template },
  });
  for (const node of ["cp", "worker"])
    fake.cluster.set(`/api/v1/nodes/${node}`, {
      status: { allocatable: { cpu: "2", memory: "4Gi", pods: "110" } },
    });
  return fake;
}

it.each([
  ["upgrade --yes", "the upgrade", { cluster: { talosVersion: "v1.13.9" } }],
  ["replace-node worker --yes", "the replacement", {}],
])("'hybrid %s' drains only after the confirmation", async (line, actor, overrides) => {
  const fake = await withDatabase(overrides);
  const run = () => fake.hybrid(line, { onPause: fake.beat });
  const { code, stderr } = await run();
  expect(stderr).toContain(lossOf(actor));
  expect(stderr).toMatch(/app shell db --stack main -- .*pg_dumpall.*dump-saved db --stack main/s);
  expect([code, fake.actions, fake.cluster.changes]).toEqual([1, [], []]);
  expect((await fake.hybrid("app dump-saved db --stack main")).stdout).toContain("psql");
  expect(await run()).toMatchObject({ code: 0 });
  expect(fake.actions).toContain("drain");
});

it("the replacement of a lost node names the database, and goes on", async () => {
  const fake = await withDatabase();
  const { output } = await fake.hybrid("replace-node worker --lost", { input: "no\n" });
  expect(output).toMatch(/the database of 'db' .* is on no volume.*pg_dumpall.*Replace worker\?/s);
});

it.each([
  ["app restart db", "the restart"],
  ["app copy db . --volume /data", "the copy"],
])("'hybrid %s' changes nothing without the confirmation", async (line, actor) => {
  const fake = await withDatabase();
  expect((await fake.hybrid(line)).stderr).toContain(lossOf(actor));
  expect(fake.cluster.changes).toEqual([]);
});

it("'hybrid app dump-saved' marks no pod whose database is on a volume", async () => {
  const fake = await withDatabase();
  const volumeMounts = [{ name: "data", mountPath: "/var/lib/postgresql/data" }];
  const containers = databasePodSpec.containers.map((one) => ({ ...one, volumeMounts }));
  fake.cluster.set(databasePodPath, { spec: { containers } });
  expect((await fake.hybrid("app dump-saved db")).stdout).toContain("needs no confirmation");
  expect(fake.cluster.changes).toEqual([]);
});

describe("hybrid up", () => {
  const metadata = { name: "db", namespace: "db" };
  const oldInputs = { metadata, spec: { replicas: 1, template: { spec: databasePodSpec } } };
  const kept = { type: appDeploymentType, name: "db-server", inputs: oldInputs };
  const changed = (spec: object): PlannedInput => ({
    ...kept,
    action: "update",
    oldInputs,
    inputs: { metadata, spec: { ...oldInputs.spec, ...spec } },
  });
  const edited = changed({ template: { spec: { ...databasePodSpec, volumes: [{ name: "a" }] } } });
  const update = (type: string, name: string, old: JsonObject, next: JsonObject) =>
    ({ type, name, action: "update", oldInputs: old, inputs: { ...old, ...next } }) as const;
  const rescaled = (name: string) => update(serverType, name, {}, { serverType: "cpx41" });
  const installer = "machine: { install: { image: 'installer:v1.13.8' } }";
  const patched = (patch: string) =>
    update(
      applyType,
      "worker",
      { configPatches: [installer] },
      { configPatches: [installer, patch] },
    );

  async function verdict(steps: readonly PlannedInput[], pod: JsonObject = {}): Promise<string> {
    const fake = await withDatabase();
    fake.cluster.set(databasePodPath, pod);
    const context = (await fake.open()) as unknown as UpContext;
    return requireDumpsFor(context, readPlan(planText(steps))).then(
      () => "accepted",
      (error: unknown) => (error as Error).message.replace(/:.*/s, ""),
    );
  }

  it.each<[string, readonly PlannedInput[]]>([
    ["a changed pod", [edited]],
    ["a stop", [changed({ replicas: 0 })]],
    ["a removal", [{ ...kept, action: "delete" }]],
    ["another type of its server", [kept, rescaled("worker")]],
    ["a patch that reboots its node", [kept, patched("machine: { udev: { rules: [a] } }")]],
    ["the removal of its node", [kept, { type: applyType, name: "worker", action: "delete" }]],
  ])("refuses %s", async (_, steps) => {
    expect(await verdict(steps)).toBe(lossOf("this deployment"));
  });

  it.each<[string, readonly PlannedInput[]]>([
    ["another strategy", [changed({ strategy: { type: "Recreate" } })]],
    ["another type of another server", [kept, rescaled("cp")]],
    ["a patch without a reboot", [kept, patched("machine: { sysctls: { a: b } }")]],
    [
      "memory that waits for a reboot",
      [kept, update(vmType, "worker", { rebootAfterUpdate: false }, { memory: { dedicated: 8 } })],
    ],
  ])("accepts %s", async (_, steps) => {
    expect(await verdict(steps)).toBe("accepted");
  });

  it.each<[string, JsonObject, boolean]>([
    ["a recent confirmation", confirmedAgo(50), true],
    ["an old confirmation", confirmedAgo(70), false],
    ["a confirmation of tomorrow", confirmedAgo(-1_440), false],
    ["a container that does not run", { status: { containerStatuses: [{ name: "db" }] } }, true],
  ])("judges a changed pod with %s", async (_, pod, isAccepted) => {
    expect((await verdict([edited], pod)) === "accepted").toBe(isAccepted);
  });
});
