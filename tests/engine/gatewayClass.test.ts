import path from "node:path";
import type { ExportedState } from "../../config/base/pulumi/state";
import { EngineProject, root } from "../support/engine";

const load = (file: string): string => `require(${JSON.stringify(path.join(root, file))})`;
const program = `
const gatewayAPI = { gatewayClass: { create: process.env.TEST_CLASS } };
new (${load("components/platform/clusterNetwork.ts")}.ClusterNetwork)("network", {
  mtu: ${load("config/model/network/mtuChain.ts")}.mtuChain([1500]),
  gatewayApiChart: "./charts/gateway-api",
  dependsOn: [],
  overrides: { gatewayAPI },
});`;

const project = EngineProject.ofSources({ "index.ts": program });
afterAll(() => {
  project.dispose();
});

/** @returns what the engine has done with the patch */
async function deploy(hasClass: boolean): Promise<string> {
  const args = ["up", "--yes", "--skip-preview", "--stack", "test"];
  const { code, stdout, stderr } = await project.pulumi(args, { TEST_CLASS: String(hasClass) });
  expect(code === 0 || stdout + stderr).toBe(true);
  return stdout.match(/(?<=GatewayClassPatch network-gateway-class ).+/g)?.at(-1) ?? "nothing";
}

it("never lets the provider delete the patch of the GatewayClass, also if the state does not retain it", async () => {
  project.createStack("test");
  expect(await deploy(true)).toMatch(/^created/);
  const { stdout } = await project.pulumi(["stack", "export", "--stack", "test"]);
  const { deployment } = JSON.parse(stdout) as ExportedState;
  const resources = deployment.resources.map((resource) =>
    resource.type.endsWith("Patch") ? { ...resource, retainOnDelete: false } : resource,
  );
  project.writeState("test", { ...deployment, resources });
  expect([await deploy(false), await deploy(false)]).toEqual([
    "nothing",
    expect.stringMatching(/^deleted.*\[retain\]/),
  ]);
});
