import { orderLabels } from "../../../config/model/cost/serverOrder";
import { HetznerCloud } from "../../../simulation/hetzner/cloud";
import { setFirewallRules } from "../../../simulation/hetzner/firewalls";
import { updateServer } from "../../../simulation/hetzner/servers";
import { ProxmoxCluster } from "../../../simulation/proxmox/cluster";
import { stopVm } from "../../../simulation/proxmox/vmPower";
import { updateVm } from "../../../simulation/proxmox/vms";
import type { Store } from "../../../simulation/store";
import type { Declaration } from "../harness/declaration";
import type { DrillContext } from "../harness/drill";

const vmIds = { worker: 2_201, gpu: 2_202 };

/** Only that label has the day of a server's creation, so no deployment can bring it back. */
const withoutCreation = (labels: Readonly<Record<string, string>>): unknown =>
  Object.fromEntries(Object.entries(labels).filter(([key]) => key !== orderLabels.created));

/** What somebody may change by hand at the vendors. */
const settingsAt = (world: Store): unknown => [
  new HetznerCloud(world).all("firewall").map(({ rules }) => rules),
  new HetznerCloud(world).all("server").map(({ labels }) => withoutCreation(labels)),
  new ProxmoxCluster(world).all("vm").map(({ config, status }) => [config, status]),
];

/** Changes a resource of each kind. @returns the changes that a preview has to show */
function changeByHand(world: Store): readonly string[] {
  const [hetzner, proxmox] = [new HetznerCloud(world), new ProxmoxCluster(world)];
  for (const { id, rules } of hetzner.all("firewall")) {
    const opened = rules.slice(0, 1).map((rule) => ({ ...rule, port: "22" }));
    setFirewallRules(hetzner, id, [...rules, ...opened]);
  }
  const server = hetzner.all("server").find(({ name }) => name === "lab-vps-cp-1");
  updateServer(hetzner, server?.id ?? 0, { labels: {} });
  updateVm(proxmox, vmIds.worker, { memoryMiB: 4_096 });
  stopVm(proxmox, vmIds.gpu);
  return [
    "lab: rules",
    "lab-pve-gpu-0: started",
    "lab-pve-worker-0: memory",
    "lab-vps-cp-1: labels",
  ];
}

interface Plan {
  readonly steps: readonly {
    readonly op: string;
    readonly urn: string;
    readonly detailedDiff?: Readonly<Record<string, unknown>> | null;
    /** Names of properties, if the provider reports no more. */
    readonly diffReasons?: readonly string[] | null;
  }[];
}

/** Changed inputs in the JSON of a preview, as `name: property`. */
function changesIn(output: string): readonly string[] {
  const plan = output.slice(output.indexOf("{"), output.lastIndexOf("}") + 1);
  const changes = (JSON.parse(plan) as Plan).steps
    .filter(({ op }) => op !== "same" && op !== "refresh")
    .flatMap(({ urn, op, detailedDiff, diffReasons }) => {
      const name = urn.slice(urn.lastIndexOf("::") + 2);
      const properties = detailedDiff ? Object.keys(detailedDiff) : (diffReasons ?? [op]);
      return properties.map((property) => `${name}: ${/^\w+/.exec(property)?.[0] ?? property}`);
    });
  // Outputs that are unknown until the VM has started.
  const isOutput = /: (ipv[46]Addresses|networkInterfaceNames)$/;
  return [...new Set(changes)].filter((change) => !isOutput.test(change)).sort();
}

async function changesNothing(context: DrillContext): Promise<void> {
  const { lab } = context.stage;
  const up = await lab.upAgain("--expect-no-changes");
  context.check("'pulumi up' changes nothing", up.code === 0 ? "" : up.output, "");
  const refresh = await lab.pulumi(["refresh", "--yes", "--skip-preview", "--expect-no-changes"]);
  context.check("'pulumi refresh' changes nothing", refresh.code === 0 ? "" : refresh.output, "");
}

export const again: Declaration = {
  name: "again",
  description: "a second up and a refresh change nothing; up --refresh reverts changes by hand",
  tools: ["cluster"],
  follows: "secrets",
  run: async (context) => {
    const { lab } = context.stage;
    await context.step("every pod is ready", () => context.stage.cluster());
    await context.step("a second up", () => changesNothing(context));
    await context.step("changes by hand", async () => {
      const before = settingsAt(lab.world);
      const expected = changeByHand(lab.world);
      const { output } = await lab.pulumi(["preview", "--refresh", "--json"]);
      context.check(
        "the preview shows exactly these changes",
        changesIn(output),
        expected.toSorted(),
      );
      const { code } = await lab.upAgain("--refresh");
      context.check("'pulumi up --refresh' succeeds", code, 0);
      context.check("every change is reverted", settingsAt(lab.world), before);
    });
    await context.step("an up afterwards", () => changesNothing(context));
  },
};
