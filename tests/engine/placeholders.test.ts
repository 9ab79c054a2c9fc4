import { readFileSync } from "node:fs";
import path from "node:path";
import { resourceType } from "../../base/pulumi/resourceTypes";
import { restoreVariable } from "../../config/run/restoreRun";
import { simulatedVariable } from "../../config/run/simulatedRun";
import { configOf } from "../../simulation/engine/dummyStack";
import { EngineProject, root } from "../support/engine";

const project = EngineProject.ofProgram();

afterAll(() => {
  project.dispose();
});

/** Without its secrets, the program stops before its first resource. */
async function realPreview(env: NodeJS.ProcessEnv = {}): Promise<string> {
  const { stdout, stderr } = await project.pulumi(["preview", "--stack", "mine"], {
    ...env,
    [simulatedVariable]: undefined,
  });
  return stdout + stderr;
}

it("a run with real vendors refuses the example values, also in a running cluster, and a restore only a closed firewall", async () => {
  project.createStack("mine");
  const config = configOf(readFileSync(path.join(root, "Pulumi.lab.yaml"), "utf8"));
  project.configure("mine", config, { "hybrid:hcloudToken": "token" });
  const ofNew = await realPreview();
  expect(ofNew).toMatch(/warning: hybrid:gateway\.hostnames\[0\]: expected a domain of your own/);
  expect(ofNew).toMatch(/problems:[^]*hybrid:network\.adminCidrs\[0\]: .*\(documentation\)/);
  expect(ofNew).toMatch(/problems:[^]* {2}hybrid:certificates\.email: /);

  const type = resourceType.hybridCluster;
  const cluster = { talosVersion: "v1.13.9", kubernetesVersion: "v1.36.3" };
  const resources = [{ urn: `urn:pulumi:mine::hybrid::${type}::lab`, type, inputs: { cluster } }];
  project.writeState("mine", { manifest: { time: "2026-01-03T00:00:00Z" }, resources });
  expect(await realPreview()).toMatch(/problems:[^]* {2}hybrid:certificates\.email: /);
  const ofRestore = await realPreview({ [restoreVariable]: "true" });
  expect(ofRestore).toContain("warning: hybrid:certificates.email: ");
  expect(ofRestore).toMatch(/problems:[^]*hybrid:network\.adminCidrs\[0\]: /);
});
