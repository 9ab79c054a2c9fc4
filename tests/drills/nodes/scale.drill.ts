import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { atlas, hostsSetting } from "../../../simulation/proxmox/home";
import { changeSetting } from "../../../simulation/settings";
import { clusterView } from "../../../lab/summary/clusterView";
import { startSupervisor } from "../../../lab/supervisor/control";
import type { Declaration } from "../harness/declaration";
import type { DrillContext } from "../harness/drill";
import { largeStackFile } from "./scaleInventory";

/** A host with room for every VM. */
const largeHost = {
  ...atlas,
  memoryMiB: 1024 * 1024,
  datastores: atlas.datastores.map((datastore) => ({ ...datastore, sizeGiB: 20_000 })),
};

/** Options of a policy pack that accepts VPS workers, their number and their price. */
function policyOptions({ stage }: DrillContext, servers: number): readonly string[] {
  const [, pack = "", , labSettings = ""] = stage.lab.forOperators.policies;
  const usual = JSON.parse(readFileSync(labSettings, "utf8")) as Record<string, object>;
  const file = path.join(stage.lab.directory, "scale-policies.json");
  const settings = {
    ...usual,
    "only-vps-nodes-are-public": { ...usual["only-vps-nodes-are-public"], vpsWorkersAllowed: true },
    "monthly-cost-is-within-budget": { budgetEuros: 10_000, vpsBudgetEuros: 10_000 },
    "servers-are-as-agreed": { servers },
  };
  writeFileSync(file, JSON.stringify(settings));
  return ["--policy-pack", pack, "--policy-pack-config", file];
}

async function growTo(context: DrillContext, nodeCount: number): Promise<void> {
  const { lab, stackFile } = context.stage;
  const cluster = await context.step("every pod is ready", () => context.stage.cluster());
  const large = largeStackFile(stackFile, nodeCount);
  const options = policyOptions(context, large.match(/site: vps/g)?.length ?? 0);
  changeSetting(lab.world, hostsSetting, [largeHost]);
  lab.configure(large);
  const up = await context.step(`up to ${nodeCount} nodes`, () => lab.upAgain(...options));
  context.check("'pulumi up' succeeds", up.code === 0 ? "" : up.output, "");
  await context.eventually("every node is ready", nodeCount, async () => {
    const { nodes } = await clusterView(cluster.client());
    return nodes.filter(({ isReady }) => isReady).length;
  });
  await context.stage.cluster();
  const again = await lab.upAgain("--expect-no-changes");
  context.check("a second 'pulumi up' changes nothing", again.code === 0 ? "" : again.output, "");
}

export const moreWorkers: Declaration = {
  name: "more-workers",
  description: "twelve more workers over both sites: every node and pod is ready",
  tools: ["cluster"],
  follows: "identity",
  run: (context) => growTo(context, 17),
};

export const scale: Declaration = {
  name: "scale",
  description: "a hundred nodes over both sites: up, and a second up changes nothing",
  dueAfter: "the gate, the order of the nodes, or the version of Pulumi",
  tools: ["cluster"],
  isLong: true,
  run: async (context) => {
    // With the profile `fast`, a hundred nodes renew their leases too often for one machine.
    await startSupervisor(context.stage.lab.directory, "production");
    await growTo(context, 100);
  },
};
