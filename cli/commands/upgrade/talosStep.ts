import { machineStage } from "../../../components/talosNode/gate/machineState";
import { isReady } from "../../../components/shared/kubernetes/readiness";
import { nodeInstaller } from "../../../components/talosNode/machineConfig/installer";
import { type Json, objectAt, textAt } from "../../../base/json";
import type { Node } from "../../../base/kubernetes/kinds/builtIn";
import { shortSchematic } from "../../../config/model/nodes/schematicId";
import { minorDistance } from "../../../base/versions";
import type { NodeContext } from "../../deploy/nodes/context";
import { uncordon } from "../../deploy/nodes/cordons";
import { drain } from "../../deploy/nodes/drain";
import { afterRestart, awaitHealthy, passGate, waitForNodes } from "../../deploy/nodes/health";
import { rebootNodes } from "../../deploy/nodes/preparation";
import { talosctl } from "../../deploy/nodes/programs";
import { reportedSchematic } from "../../deploy/nodes/runningVersions";
import type { Journal } from "../../deploy/nodes/upgradeJournal";
import { raisesEtcd, type UpgradeStep } from "../../deploy/nodes/upgradeSteps";
import type { DeployedNode } from "../../stack/cluster/fromState";

interface Boot {
  readonly id: string;
  readonly version: string;
  /** Only in a step that changes it. */
  readonly schematic?: string | undefined;
}

/** Talos lists the schematic as an extension. The annotation of the Node follows only later. */
async function bootedSchematic(context: NodeContext, node: DeployedNode): Promise<string> {
  const output = await talosctl(context, node, ["get", "extensions", "--output", "json"]);
  // The output has one object for each extension, and may have warnings.
  const extensions = (output.match(/^\{$[^]*?^\}$/gm) ?? []).map(
    (text) => JSON.parse(text) as Json,
  );
  const found = extensions.find(
    (extension) => textAt(extension, "spec", "metadata", "name") === "schematic",
  );
  return textAt(found, "spec", "metadata", "version");
}

const hasBooted = ({ to, schematic }: UpgradeStep, boot: Boot): boolean =>
  boot.version === to && boot.schematic === schematic?.to;

/** During a short reboot, the Node keeps its old status. */
function isReportedBy(object: Node, { id, version, schematic }: Boot): boolean {
  const { osImage = "", bootID = "" } = object.status?.nodeInfo ?? {};
  if (schematic === undefined) return osImage.includes(`(${version})`);
  return bootID === id && reportedSchematic(object) === schematic;
}

/** Waits until the Talos API responds, from another boot than `previous`. */
export async function awaitBoot(
  context: NodeContext,
  node: DeployedNode,
  step: UpgradeStep,
  previous?: Boot,
): Promise<Boot> {
  const readId = async (): Promise<string> =>
    (await talosctl(context, node, ["read", "/proc/sys/kernel/random/boot_id"])).trim();
  let [id, version] = ["", ""];
  let schematic: string | undefined;
  await waitForNodes(context, `${node.name} to boot`, async () => {
    try {
      id = await readId();
    } catch {
      return [`its Talos API at ${node.address} does not respond`];
    }
    if (id === previous?.id) return ["it has not shut down yet"];
    const output = await talosctl(context, node, ["version", "--short"]);
    version = /Server:[^]*Tag:\s+(\S+)/.exec(output)?.[1] ?? "";
    if (step.schematic !== undefined) schematic = await bootedSchematic(context, node);
    return version === "" ? ["it reports no version"] : [];
  });
  return { id, version, schematic };
}

/** Reboots a node, unless the reboot of an interrupted run has ended that boot meanwhile. @returns its next boot */
export async function endBoot(
  context: NodeContext,
  node: DeployedNode,
  step: UpgradeStep,
  boot: Boot,
  reboot: () => Promise<unknown>,
): Promise<Boot> {
  if ((await awaitBoot(context, node, step)).id === boot.id) await reboot();
  return awaitBoot(context, node, step, boot);
}

/** How the owner restarts a node that does not respond. */
function resetCommand(node: DeployedNode): string {
  if (node.site === "vps") return `hcloud server reset ${node.name}`;
  if (node.machine === undefined) return `qm reset ${node.vmId}   # on the Proxmox host`;
  return "# connect a screen and a keyboard, and switch the machine off and on";
}

/** Talos 1.13 checks neither etcd nor pods before a reboot, so this is the only protection. */
export async function prepareReboot(context: NodeContext, { name }: DeployedNode): Promise<void> {
  await awaitHealthy(context, name);
  // The pods of the only node have no other place. They run until Talos stops them for the reboot.
  if (context.nodes.length > 1) await drain(context, name);
  await passGate(context, name, "before-change");
}

/** Installs and boots an image on one node. Continues an interrupted step at any point. */
export async function upgradeTalos(
  context: NodeContext,
  journal: Journal,
  node: DeployedNode,
  step: UpgradeStep,
): Promise<void> {
  let boot = await awaitBoot(context, node, step);
  if (!hasBooted(step, boot) && boot.id === journal.progress?.bootId) {
    // Only a reboot shows whether the image is installed. A second installation would overwrite the
    // boot entry that a rollback needs.
    await prepareReboot(context, node);
    boot = await endBoot(context, node, step, boot, () => {
      context.progress.say(
        `  rebooting ${node.name}, because the interrupted upgrade has started its installation …`,
      );
      return rebootNodes(context, [node], "maintenance");
    });
  }
  if (!hasBooted(step, boot)) {
    await prepareReboot(context, node);
    await journal.update({ bootId: boot.id });
    const image = nodeInstaller(context.settings, node, step.to);
    context.progress.say(`  installing ${image} …`);
    const args = ["upgrade", "--image", image, "--drain=false", "--wait=false"];
    // Older versions install and reboot in one request, and check etcd themselves.
    const canDelayReboot = minorDistance("v1.13.0", boot.version) >= 0;
    if (canDelayReboot) args.push("--no-reboot");
    // Talos stops the installer when its client disconnects.
    await talosctl(context, node, args, { isUninterrupted: true });
    if (canDelayReboot) {
      // Another node may have failed during the installation.
      await prepareReboot(context, node);
      await rebootNodes(context, [node], "maintenance");
    }
    context.progress.say(`  ${node.name} reboots …`);
    boot = await awaitBoot(context, node, step, boot);
  }
  if (!hasBooted(step, boot)) {
    const image =
      boot.schematic === undefined ? "" : ` with the schematic ${shortSchematic(boot.schematic)}`;
    throw new Error(`it has booted ${boot.version}${image} again, and needs no rollback`);
  }
  await returnToService(context, node, (object) => isReportedBy(object, boot));
}

/** Waits for a node that has booted, passes the gate, and uncordons it. @param isCurrent whether its Node reports that boot */
export async function returnToService(
  context: NodeContext,
  node: DeployedNode,
  isCurrent: (object: Node) => boolean,
): Promise<void> {
  const kubeletProblems = async (): Promise<readonly string[]> => {
    const path = `/api/v1/nodes/${node.name}`;
    const object: Node = objectAt(await context.cluster.ask({ method: "GET", path }));
    return isCurrent(object) && isReady(object) ? [] : ["it is not ready"];
  };
  await waitForNodes(context, `the kubelet of ${node.name}`, kubeletProblems, afterRestart);
  await passGate(context, node.name, "after-change");
  await waitForNodes(context, `the services of ${node.name}`, async () => {
    const stage = await machineStage(node.address, context.clients.talos);
    if (stage === "running") return [];
    return [
      `Talos is in the stage '${stage}'; 'talosctl -n ${node.address} services' shows what it waits for (docs/operate/operations.md#a-node-reboots-every-70-minutes)`,
    ];
  });
  await uncordon(context, node.name);
}

/** How to return a node to its previous image. */
export function talosRollback(
  { stack }: NodeContext,
  node: DeployedNode,
  step: UpgradeStep,
): readonly string[] {
  const { from, to, schematic } = step;
  const client = `talosctl --talosconfig talosconfig -e ${node.address} -n ${node.address}`;
  return [
    `  hybrid credentials --stack ${stack}`,
    `  ${client} ${schematic === undefined ? "version" : "get extensions"}`,
    `Only if the node reports ${schematic === undefined ? to : `the schematic ${schematic.to}`}:`,
    `  ${client} rollback`,
    `If it does not respond, reset it. If it hangs again, select ${from === to ? "the other entry" : from} in the boot menu of its console:`,
    `  ${resetCommand(node)}`,
    ...(node.role === "controlplane" && raisesEtcd(step)
      ? [
          `Once etcd has run with ${to} on all control planes, a rollback also needs the etcd snapshot: docs/runbooks/etcd.md#restore-etcd`,
        ]
      : []),
  ];
}
