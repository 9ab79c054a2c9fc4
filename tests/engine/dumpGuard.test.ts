import { readFileSync } from "node:fs";
import path from "node:path";
import { type JsonObject, textAt } from "../../base/json";
import { restoreVariable } from "../../config/run/restoreRun";
import type { ExportedState } from "../../base/pulumi/state";
import { EngineProject, type Finished } from "../support/engine";
import { closeFakes, FakeCluster } from "../support/fakeCluster";
import { confirmedAgo, databasePod, databasePodPath, lossOf } from "../support/lostDatabase";

/* Plain `pulumi up` and an application in TypeScript, whose database is on no volume. The drill `release-data` has real data. */

const data = "/var/lib/postgresql/data";
const scratch = { scratch: [data] };

let cluster: FakeCluster;
let project: EngineProject;

/** The inputs of the Deployment in the state. */
function deployed(): unknown {
  const file = path.join(project.stateDirectory, ".pulumi/stacks/fixture/test.json");
  const { checkpoint } = JSON.parse(readFileSync(file, "utf8")) as {
    checkpoint: { latest: ExportedState["deployment"] };
  };
  return checkpoint.latest.resources.find(({ type }) => type.endsWith(":Deployment"))?.inputs;
}

const up = (
  keys: object | null,
  variables: NodeJS.ProcessEnv = {},
  options: readonly string[] = [],
): Promise<Finished> =>
  project.pulumi(["up", "--yes", "--skip-preview", "--stack", "test", ...options], {
    TEST_KUBECONFIG: cluster.kubeconfig,
    TEST_APP: JSON.stringify(keys),
    ...variables,
  });

async function accepts(...given: Parameters<typeof up>): Promise<string> {
  const { code, stdout, stderr } = await up(...given);
  expect(code === 0 || stdout + stderr).toBe(true);
  return stdout + stderr;
}

beforeAll(async () => {
  cluster = await FakeCluster.start({ controlPlanes: ["node"] });
  project = EngineProject.ofFixture("dumpGuard");
  project.createStack("test");
});
beforeEach(async () => {
  cluster.objects.delete(databasePodPath);
  await accepts({});
  cluster.set(databasePodPath, databasePod("node"));
});
afterAll(() => {
  project.dispose();
  closeFakes();
});

it.each<[string, object | null]>([
  ["a volume", { volumes: { [data]: 1 } }],
  ["scratch", scratch],
  ["a removal", null],
])("stops before %s until a dump is confirmed", async (_, keys) => {
  const before = deployed();
  const { code, stdout } = await up(keys);
  expect(stdout).toContain(lossOf("this deployment"));
  expect(stdout).toContain("hybrid app dump-saved db --stack test");
  expect([code === 0, /\n\s+at /.test(stdout), deployed()]).toEqual([false, false, before]);
  cluster.set(databasePodPath, confirmedAgo(0));
  await accepts(keys);
  expect(deployed()).not.toEqual(before);
});

it("stops before a replacement until a dump is confirmed", async () => {
  const replace = ["--replace", "**:Deployment::db-server"];
  const { code, stdout } = await up({}, {}, replace);
  expect(stdout).toContain(lossOf("this deployment"));
  expect([code === 0, /\n\s+at |deleting original/.test(stdout)]).toEqual([false, false]);
  cluster.set(databasePodPath, confirmedAgo(0));
  expect(await accepts({}, {}, replace)).toContain("1 replaced");
});

it("takes the pod from Reloader before a Secret changes, and leaves its template", async () => {
  const live = "/apis/apps/v1/namespaces/db/deployments/db";
  const reload = ["metadata", "annotations", "secret.reloader.stakater.com/reload"];
  cluster.set(databasePodPath, confirmedAgo(0));
  await accepts({ smtp: true }, { TEST_RELOADED: "true" });
  const before = deployed() as JsonObject;
  cluster.set(live, before);
  cluster.set(databasePodPath, confirmedAgo(70));
  // The refused fix has already replaced the Secret.
  const { stdout } = await up({ smtp: true, ...scratch }, { TEST_PASSWORD: "new" });
  expect(stdout).toContain(lossOf("this deployment"));
  expect(textAt(cluster.objects.get(live), ...reload)).toBe("");
  await accepts({ smtp: true }, { TEST_PASSWORD: "newer" });
  expect(deployed()).not.toHaveProperty(reload);
  expect(deployed()).toHaveProperty("spec", before["spec"]);
  cluster.set(databasePodPath, confirmedAgo(0));
  await accepts({ smtp: true, ...scratch });
  expect(deployed()).toHaveProperty(reload, "smtp-credentials");
});

it("names the database in a restore, and goes on", async () => {
  expect(await accepts(scratch, { [restoreVariable]: "true" })).toContain("is on no volume");
});

it("refuses the application, and starts its fix with the dump", async () => {
  const { code, stdout } = await up({}, { TEST_CHECKS: "true" });
  expect(stdout).toMatch(/App\("db"\)\.volumes: .*\n *fix: if it runs, save its data first/);
  expect(stdout).toMatch(/app shell db --stack test .*<export\/test\/db\.dump/);
  expect([code === 0, stdout]).toEqual([
    false,
    expect.stringContaining("databases-are-on-volumes"),
  ]);
});
