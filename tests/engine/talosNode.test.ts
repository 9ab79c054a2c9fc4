import path from "node:path";
import { EngineProject, root } from "../support/engine";
import { settingsInput } from "../support/settings";

const whole = settingsInput();
const nodes = whole["nodes"] as readonly { readonly gpu?: object }[];
const gpuNode = nodes.find((node) => node.gpu !== undefined);
const settings = { ...whole, nodes: nodes.filter((node) => node !== gpuNode) };
const vm = { site: "home", role: "worker", cores: 4, memoryMiB: 8192 };

/** The workers come after GpuInference, and after an `await`. */
const programWith = (workers: readonly unknown[]): string => `
import { setTimeout } from "node:timers/promises";
import { GaleraDns, GpuInference, HybridCluster, TalosNode, Vault } from "hybrid";

const cluster = new HybridCluster("prod", { settings: ${JSON.stringify(settings)} });
new GaleraDns("dns", { cluster });
new GpuInference("llm", { cluster, vault: new Vault("vault", { cluster }) });
void setTimeout(500).then(() => {
  for (const node of ${JSON.stringify(workers)}) new TalosNode(node.name, { cluster, node });
});
`;

let project: EngineProject;

function pulumi(workers: readonly unknown[], args: readonly string[]) {
  project = EngineProject.ofSources({ "index.ts": programWith(workers) });
  project.createStack("test");
  project.configure("test", {});
  return project.pulumi([...args, "--stack", "test"]);
}

afterEach(() => {
  project.dispose();
});

it("the policy pack accepts TalosNodes with a GPU, another driver and their own extensions", async () => {
  const lts = { ...gpuNode?.gpu, pciPath: "0000:02:00", iommuGroup: 15, driverBranch: "lts" };
  const { code, stdout, stderr } = await pulumi(
    [
      { ...vm, name: "media", address: "10.2.2.8", vmId: 2208, extensions: ["siderolabs/i915"] },
      gpuNode,
      { ...gpuNode, name: "lts", address: "10.2.2.9", vmId: 2209, gpu: lts },
    ],
    ["preview", "--diff", "--suppress-outputs", "--policy-pack", path.join(root, "policies")],
  );
  expect((stdout + stderr).match(/(\[mandatory\]|error:).*(\n.*){0,4}/g)).toBeNull();
  expect(code).toBe(0);
  expect(stdout).toMatch(/hybrid-cluster[@|]/);
  expect(stdout).toContain(":Deployment::llm-server");
  expect(stdout).toContain(":ConfigurationApply::talos-pve-gpu-0");
});

it("creates nothing if no TalosNode has a GPU, also without a preview and the pack", async () => {
  const workers = [{ ...vm, name: "plain", address: "10.2.2.8", vmId: 2208 }];
  const { code, stdout, stderr } = await pulumi(workers, ["up", "--yes", "--skip-preview"]);
  expect(code).not.toBe(0);
  expect((stdout + stderr).match(/expected a node with a GPU/g)).toHaveLength(1);
  expect(stdout + stderr).not.toMatch(/^\s+at /m);
  expect(project.stateText()).not.toMatch(/"type": ?"(hcloud|proxmoxve|talos|random|kubernetes):/);
});
