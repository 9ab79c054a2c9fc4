import { readFileSync } from "node:fs";
import path from "node:path";
import { secretFilesSource } from "../../platform/apps/components/secretFiles";
import { restoreVariable } from "../../config/run/restoreRun";
import type { ExportedState } from "../../base/pulumi/state";
import { EngineProject, type Finished } from "../support/engine";
import { closeFakes, FakeCluster } from "../support/fakeCluster";
import type { Edit } from "./fixtures/csiDriver";

type Deployment = ExportedState["deployment"];

const podPath = "/api/v1/namespaces/shop/pods/shop-0";
const stranded = "these pods would never end: shop/shop-0 (terminating)";

let cluster: FakeCluster;
let project: EngineProject;

function state(): Deployment {
  const file = path.join(project.stateDirectory, ".pulumi/stacks/fixture/test.json");
  const { checkpoint } = JSON.parse(readFileSync(file, "utf8")) as {
    checkpoint: { latest: Deployment };
  };
  return checkpoint.latest;
}

/** Each run encrypts the kubeconfig of the provider again. */
const inputsInState = (): object =>
  Object.fromEntries(
    state().resources.map(({ urn, inputs }) => [urn, { ...inputs, kubeconfig: undefined }]),
  );
const hasDriver = (): boolean => JSON.stringify(state()).includes("::vault-csi");

const run = (edit: Edit, args = ["up"], variables: NodeJS.ProcessEnv = {}): Promise<Finished> =>
  project.pulumi([...args, "--yes", "--skip-preview", "--stack", "test"], {
    TEST_KUBECONFIG: cluster.kubeconfig,
    TEST_EDIT: JSON.stringify(edit),
    ...variables,
  });

async function accepts(...given: Parameters<typeof run>): Promise<void> {
  const { code, stdout, stderr } = await run(...given);
  expect(code === 0 || stdout + stderr).toBe(true);
}

beforeAll(async () => {
  cluster = await FakeCluster.start({ controlPlanes: ["node"] });
  project = EngineProject.ofFixture("csiDriver");
  project.createStack("test");
});
beforeEach(async () => {
  cluster.down.clear();
  await accepts({});
  cluster.set(podPath, {
    metadata: { deletionTimestamp: "2026-01-01T00:00:00Z" },
    spec: { nodeName: "node", volumes: [{ csi: { driver: secretFilesSource.driver as string } }] },
  });
});
afterAll(() => {
  project.dispose();
  closeFakes();
});

it.each<[string, Edit, string]>([
  ["the removal of the driver", { without: "driver" }, "--path hybrid:vault.csi true"],
  ["the removal of Vault", { without: "vault" }, "create the Vault with 'csi: true' again"],
  ["a placement without the node", { linux: { nodeSelector: { a: "b" } } }, "former placement"],
])("refuses %s until the pod has ended, and changes nothing", async (_, edit, fix) => {
  const before = inputsInState();
  const { code, stdout } = await run(edit);
  expect(stdout).toContain(stranded);
  expect(stdout).toContain(fix);
  expect([code === 0, /\n\s+at /.test(stdout), inputsInState()]).toEqual([false, false, before]);
  cluster.objects.delete(podPath);
  await accepts(edit);
  expect(hasDriver()).toBe("linux" in edit);
});

it("refuses the removal while the pods are unknown", async () => {
  cluster.down.add(0);
  const { code, stdout } = await run({ without: "driver" });
  expect([code === 0, stdout]).toEqual([false, expect.stringContaining("its pods are unknown")]);
});

it.each<[string, Parameters<typeof run>, boolean]>([
  ["a deployment that keeps the driver", [{}], true],
  [
    "an update of other targets",
    [{ without: "driver" }, ["up", "--target=**:Namespace::vault"]],
    true,
  ],
  ["a destroy", [{ without: "driver" }, ["destroy", "--run-program"]], false],
  ["a restore", [{ without: "driver" }, ["up"], { [restoreVariable]: "true" }], false],
  ["the removal of the whole cluster", [{ without: "cluster" }], false],
])("accepts %s without a look at the pods", async (_, given, keepsDriver) => {
  cluster.requests.length = 0;
  await accepts(...given);
  expect(cluster.requests).not.toContain("GET /api/v1/pods");
  expect(hasDriver()).toBe(keepsDriver);
});
