import { nodeSchematic } from "../../../../components/talosNode/machineConfig/schematic";
import { textAt } from "../../../../base/json";
import { schematicAnnotation } from "../../../../config/model/nodes/schematicId";
import { parseSettings } from "../../../../platform/stackFile/stackSettings";
import { features } from "../../../../platform/features";
import { Outages } from "../../../../simulation/outages";
import { TalosFaults } from "../../../../simulation/talos/faults";
import type { Cluster } from "../../grounds/cluster/cluster";
import { type Declaration, ownerTools } from "../../harness/declaration";
import type { DrillContext } from "../../harness/drill";
import type { Finished } from "../../../../lab/lab";
import { checkEnd, fails } from "../../harness/hybrid";
import { edited, runUpgrade, withValues } from "./command";
import { machinesOf, observe } from "../../grounds/cluster/observer";

const worker = "lab-pve-worker-0";
const pending = "hybrid:sites.home.extensions: another Talos schematic is pending on";

/** The nodes that the warning of a run names. */
const pendingIn = ({ code, output }: Finished): unknown =>
  code === 0 ? (/is pending on .*/.exec(output)?.[0].match(/lab-[\w-]+/g) ?? []) : output;

/** Upgrades to a stack file, and checks that exactly the nodes at home have rebooted into its schematics. */
async function install(context: DrillContext, cluster: Cluster, stackFile: string): Promise<void> {
  const { stage } = context;
  const before = machinesOf(stage);
  stage.lab.configure(stackFile);
  checkEnd(context, await runUpgrade(stage), 0, "the new extensions.");
  const settings = parseSettings(stackFile, "lab", undefined, undefined, features);
  for (const node of settings.nodes) {
    const { name, site } = node;
    const object = await cluster.client().get({ apiVersion: "v1", kind: "Node", name });
    const old = before.find((one) => one.name === name);
    context.check(
      `${name} has its schematic and its Talos version, and has ${site === "home" ? "" : "not "}rebooted`,
      [
        textAt(object, "metadata", "annotations", schematicAnnotation),
        textAt(object, "status", "nodeInfo", "osImage"),
        textAt(object, "status", "nodeInfo", "bootID") !== old?.bootId,
      ],
      [nodeSchematic(settings, node).id, `Talos (${old?.talosVersion ?? ""})`, site === "home"],
    );
  }
  const preview = await stage.lab.pulumi(["preview", "--expect-no-changes"]);
  context.check("a preview shows no change and nothing pending", pendingIn(preview), []);
  checkEnd(context, await runUpgrade(stage), 0, "Nothing to upgrade");
}

async function run(context: DrillContext): Promise<void> {
  const { stage } = context;
  const { lab } = stage;
  const cluster = await context.step("every pod is ready", () => stage.cluster());
  const atHome = cluster.named(({ site }) => site === "home");
  // The drill keeps the versions that run, also after another drill.
  const original = withValues(stage.stackFile, {
    talosVersion: undefined,
    kubernetesVersion: undefined,
  });
  const added = edited(original, ({ "hybrid:sites": sites }) => {
    sites.home.extensions = ["siderolabs/qemu-guest-agent", "siderolabs/iscsi-tools"];
  });

  await context.step("an added extension is pending", async () => {
    lab.configure(added);
    checkEnd(context, await lab.pulumi(["preview"]), 0, pending);
    context.check("'pulumi up' names the nodes", pendingIn(await lab.up()), atHome);
    context.check("so does the next preview", pendingIn(await lab.pulumi(["preview"])), atHome);
    checkEnd(context, await runUpgrade(stage, { options: [] }), fails, "its GPU may hang");
  });

  await context.step("a worker does not boot it", async () => {
    const faults = new TalosFaults(lab.world);
    faults.inject({ kind: "noBoot", machine: worker, times: 1 });
    const onLine = (line: string): void => {
      // The operator resets the VM, and it boots the previous image.
      if (line.includes(`${worker} reboots`)) new Outages(lab.world).endAll();
    };
    checkEnd(context, await runUpgrade(stage, { onLine }), fails, "again, and needs no rollback");
    context.check("it is still pending", pendingIn(await lab.pulumi(["preview"])), atHome);
    lab.configure(original);
    checkEnd(context, await runUpgrade(stage), fails, "the stack file has another schematic");
  });

  await context.step("the upgrade continues and installs it", () =>
    observe(context, cluster, () => install(context, cluster, added)),
  );
  await context.step("the upgrade removes it", () => install(context, cluster, original));
}

export const upgradeExtensions: Declaration = {
  name: "upgrade-extensions",
  description:
    "a Talos extension is pending until an upgrade installs it node by node, and is removed",
  tools: [...ownerTools, "etcdctl"],
  follows: "upgrade",
  run,
};
