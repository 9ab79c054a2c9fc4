import { withDestruction } from "../../cli/stack/state/destruction";
import { recordPath, restoreVariable } from "../../config/run/restoreRun";
import { EngineProject } from "../support/engine";
import { closeFakes, FakeCluster } from "../support/fakeCluster";

afterEach(closeFakes);

it("refuses a plain 'pulumi up' until the restore of the cluster has ended", async () => {
  const cluster = await FakeCluster.start();
  const project = EngineProject.ofFixture("guarded");
  const up = (variables: NodeJS.ProcessEnv = {}) =>
    project.pulumi(["up", "--yes", "--skip-preview", "--stack", "test"], {
      TEST_KUBECONFIG: cluster.kubeconfig,
      ...variables,
    });
  try {
    project.createStack("test");
    cluster.set(recordPath, { data: { recovery: "{}" } });
    expect((await up()).code).toBe(0);
    // The refusal outlasts a lost request.
    cluster.dropOnce(({ path }) => path === recordPath);
    const { code, stdout } = await up();
    expect(stdout).toContain(
      "test: its restore has not ended. Nothing was changed. Fix: hybrid restore",
    );
    expect([code === 0, /\n\s+at /.test(stdout)]).toEqual([false, false]);
    expect((await up({ [restoreVariable]: "true", TEST_IN_CODE: "true" })).code).toBe(0);
    expect((await up({ TEST_IN_CODE: "true" })).stdout).toContain("its restore has not ended");
    cluster.set(recordPath, { data: { end: "" } });
    expect((await up()).code).toBe(0);
  } finally {
    project.dispose();
  }
});

it("refuses a plain 'pulumi up' until the destruction of the cluster has ended, and keeps its record", async () => {
  const project = EngineProject.ofFixture("guarded");
  const run = (...args: readonly string[]) =>
    project.pulumi([...args, "--yes", "--skip-preview", "--stack", "test"]);
  const cli = project.cli("test");
  const destroying = { cluster: "test", claims: [{ name: "wiki/data", volume: "pvc-1" }] };
  try {
    project.createStack("test");
    expect((await run("up")).code).toBe(0);
    await cli.importState(withDestruction(await cli.state(), destroying));
    const { code, stdout } = await run("up");
    expect(await cli.outputs()).toEqual({ destroying });
    expect(stdout).toContain(
      "its destruction has not ended. Nothing was deployed. Fix: hybrid destroy",
    );
    expect([code === 0, /\n\s+at /.test(stdout)]).toEqual([false, false]);
    expect((await run("destroy", "--run-program")).code).toBe(0);
  } finally {
    project.dispose();
  }
});
