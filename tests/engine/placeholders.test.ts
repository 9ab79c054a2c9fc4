import { readFileSync } from "node:fs";
import path from "node:path";
import { resourceType } from "../../config/base/pulumi/resourceTypes";
import { simulatedVariable } from "../../config/base/pulumi/simulatedRun";
import { configOf } from "../../simulation/engine/dummyStack";
import { EngineProject, root } from "../support/engine";

const project = EngineProject.ofProgram();

afterAll(() => {
  project.dispose();
});

/** Without its secrets, the program stops before its first resource. */
async function realPreview(): Promise<string> {
  const { stdout, stderr } = await project.pulumi(["preview", "--stack", "mine"], {
    [simulatedVariable]: undefined,
  });
  return stdout + stderr;
}

it("a run with real vendors refuses the example values, but not the e-mail address of a running cluster", async () => {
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
  const ofRunning = await realPreview();
  expect(ofRunning).toContain("warning: hybrid:certificates.email: ");
  expect(ofRunning).toMatch(/problems:[^]*hybrid:network\.adminCidrs\[0\]: /);
});
