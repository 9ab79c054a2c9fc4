import path from "node:path";
import type { RestoreRun } from "../../cli/commands/restore/context";
import { engineDeployer, programObject } from "../../cli/commands/restore/data/deployer";
import { fingerprintOf, forgetLost } from "../../cli/commands/restore/lostResources";
import { createMachines } from "../../cli/commands/restore/machines";
import { readPlan } from "../../cli/deploy/guard/readPlan";
import { extended } from "../../cli/stack/context";
import { resourceNameOf } from "../../cli/stack/state/resources";
import { EngineProject } from "../support/engine";
import { fakeContext, ran } from "../support/runHybrid";

const edited = { FIXTURE_REMOVED: "true" };
const removed = ["app", "custom", "feature", "node"].map((kind) => `removed-${kind}`);

it.each([
  ["a new cluster", /./, []],
  ["a surviving cluster", /::second$/, [...removed, "wiki"]],
])("restores %s whose program has lost parts since its deployment", async (_, lost, left) => {
  const project = EngineProject.ofFixture("removals");
  const pulumi = project.cli("test", edited);
  const resources = async () => (await pulumi.state()).deployment.resources;
  const values = async () => (await resources()).filter(({ type }) => type.startsWith("random:"));
  const names = async () => (await values()).map(resourceNameOf).toSorted();
  const context = fakeContext({
    run: async (_program, args) => ran(await project.pulumi(args, edited)),
  });
  const logFile = path.join(project.stateDirectory, "restore.log");
  const run = extended(context, { logFile }) as unknown as RestoreRun;
  try {
    await project.pulumi(["stack", "init", "test"]);
    await project.cli("test").runOrFail(["up", "--yes", "--skip-preview"]);
    await forgetLost(
      pulumi,
      (await values()).filter(({ urn }) => lost.test(urn)).map(fingerprintOf),
    );
    const plan = readPlan(await pulumi.runOrFail(["preview", "--json", "--show-sames"]));

    await createMachines(run, plan);
    expect(await names()).toEqual(["first", "second", ...left].toSorted());

    const held = plan.resources.filter(({ urn }) => /Password::(wiki|added)$/.test(urn));
    const deferred = held.map(({ urn, type }) => programObject(urn, type, {}));
    await engineDeployer(run, plan).deploy("deploying the platform", deferred);
    expect(await names()).not.toContain("added");

    await pulumi.runOrFail(["up", "--yes", "--skip-preview"]);
    expect(await names()).toEqual(["added", "first", "second", "wiki"]);
    expect((await resources()).filter(({ urn }) => urn.includes("removed"))).toEqual([]);
  } finally {
    project.dispose();
  }
});
