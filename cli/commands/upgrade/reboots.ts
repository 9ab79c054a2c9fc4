import { bootFinding } from "../../../config/checks/nodes/bootablePatches";
import { sum } from "../../../base/sum";
import { changesAtBoot } from "../../../config/model/nodes/bootSettings";
import { isVm } from "../../../config/model/nodes/topology";
import { needsReboot } from "../../../components/talosNode/gate/restarts";
import type { NodeContext } from "../../deploy/nodes/context";
import type { RunningNode } from "../../deploy/nodes/runningVersions";
import {
  inUpgradeOrder,
  type UpgradeStep,
  type UpgradeTarget,
} from "../../deploy/nodes/upgradeSteps";
import type { DeployedNode } from "../../stack/cluster/fromState";
import {
  bootFaultFix,
  type WaitingChanges,
  waitingChangesOf,
} from "../../stack/cluster/waitingChanges";
import type { ClusterResource } from "../../stack/vendors/proxmox";
import { patchEdits } from "./plan";

/* The last steps of an upgrade reboot the nodes on which a change still waits after the deployment. */

export const waitingOn = (
  context: NodeContext,
  node: DeployedNode,
  talosVersion: string,
): Promise<WaitingChanges> =>
  waitingChangesOf(context, context.clients.talos, { node, talosVersion });

export interface WaitingNode extends WaitingChanges {
  readonly node: DeployedNode;
  readonly talosVersion: string;
}

/** What waits on each node, in the order of the upgrade. */
export const waitingNodes = (
  context: NodeContext,
  target: UpgradeTarget,
  running: readonly RunningNode[],
): Promise<readonly WaitingNode[]> =>
  Promise.all(
    inUpgradeOrder(running).map(async ({ node, versions }) => {
      const talosVersion = target.talosVersion ?? versions.talos[0] ?? "";
      return { ...(await waitingOn(context, node, talosVersion)), node, talosVersion };
    }),
  );

/** A step for each node with a change that waits now or after the deployment, unless an earlier step applies it. */
export function rebootSteps(
  context: NodeContext,
  target: UpgradeTarget,
  steps: readonly UpgradeStep[],
  waiting: readonly WaitingNode[],
): readonly UpgradeStep[] {
  const edits = patchEdits(context, target);
  return waiting.flatMap(({ node: { name }, talosVersion, ofConfig, ofVm }) => {
    const earlier = steps.find(({ node, part }) => node === name && part === "talos");
    if (earlier?.waiting !== undefined) return [];
    const { before = [], after = [] } = edits.get(name) ?? {};
    const remaining = needsReboot(before, after)
      ? []
      : [...(earlier ? [] : ofConfig), ...changesAtBoot(before, after)];
    const changes = [...new Set([...remaining, ...ofVm])];
    if (changes.length === 0) return [];
    const versions = { from: talosVersion, to: talosVersion, held: {} };
    const restartsVm = ofVm.length > 0;
    return { part: "talos", node: name, ...versions, waiting: { changes, restartsVm } } as const;
  });
}

export const faultText = (
  { stack }: NodeContext,
  name: string,
  faults: readonly string[],
): string =>
  `${name}: its next boot would fail at ${faults.join(", ")}. Fix: ${bootFaultFix(`hybrid up --stack ${stack}`)}`;

/** A node must not reboot with a machine config that it cannot boot with, whether that is deployed or not. */
export function bootRefusals(
  context: NodeContext,
  steps: readonly UpgradeStep[],
  waiting: readonly WaitingNode[],
): readonly string[] {
  const reboots = steps.filter(({ part }) => part === "talos");
  const hasNewVersion = steps.some(({ from, to }) => from !== to);
  const versionsFirst = hasNewVersion ? ". For that run, set the versions that run" : "";
  return [
    ...waiting
      .filter(
        ({ node, faults }) => faults.length > 0 && reboots.some((step) => step.node === node.name),
      )
      .map(({ node, faults }) => faultText(context, node.name, faults) + versionsFirst),
    ...context.findings
      .filter(({ problem }) => reboots.length > 0 && problem.finding?.name === bootFinding)
      .map(({ text }) => text),
  ];
}

export const unknownRefusals = (
  { stack }: NodeContext,
  waiting: readonly WaitingNode[],
): readonly string[] =>
  waiting.flatMap(({ node, unknown }) =>
    unknown === undefined
      ? []
      : `${node.name}: its Talos API at ${node.address} does not tell what waits for a reboot: ${unknown}. ` +
        `Fix: run the upgrade from a machine that reaches every node; 'hybrid doctor --stack ${stack}' checks that`,
  );

/** The guest of a node among the resources of Proxmox. */
export const guestOf = (
  resources: readonly ClusterResource[],
  node: DeployedNode,
): ClusterResource | undefined =>
  resources.find(({ type, vmid }) => type === "qemu" && isVm(node) && vmid === node.vmId);

/** Proxmox shuts a VM down before it finds that the VM cannot start with its new size. */
export async function vmSizeRefusals(
  context: NodeContext,
  steps: readonly UpgradeStep[],
): Promise<readonly string[]> {
  const names = steps.filter(({ waiting }) => waiting?.restartsVm).map(({ node }) => node);
  if (names.length === 0) return [];
  const resources = await context.proxmox.resources();
  const vms = context.nodes.flatMap((node) =>
    isVm(node) ? [{ ...node, hostName: guestOf(resources, node)?.node }] : [],
  );
  return vms.flatMap(({ name, cores, hostName }) => {
    const host = resources.find(({ type, node }) => type === "node" && node === hostName);
    if (!names.includes(name) || host === undefined) return [];
    const { maxcpu = Infinity, maxmem = Infinity } = host;
    const hostMiB = Math.floor(maxmem / 2 ** 20);
    const wantedMiB = sum(vms.filter((vm) => vm.hostName === hostName).map((vm) => vm.memoryMiB));
    const fix = (key: string): string =>
      `so the VM would not start again. Fix: lower ${key} of ${name}, and run '${context.command}'`;
    return [
      cores > maxcpu &&
        `hybrid:nodes: ${name}: expected at most the ${maxcpu} cores of the host ${host.node}, got ${cores}, ${fix("cores")}`,
      wantedMiB > hostMiB &&
        `hybrid:nodes: ${name}: expected at most ${hostMiB} MiB for the VMs on the host ${host.node}, got ${wantedMiB}, ${fix("memoryMiB")}`,
    ].filter((text) => text !== false);
  });
}

/** @throws Error with each change that still waits at the end of the upgrade */
export async function requireNothingWaiting(
  context: NodeContext,
  target: UpgradeTarget,
  running: readonly RunningNode[],
): Promise<void> {
  const { stack, command } = context;
  const waiting = await waitingNodes(context, target, running);
  const lines = waiting.flatMap(({ node: { name }, ofConfig, ofVm }) => [
    ...(ofConfig.length > 0 ? [`${name}: ${ofConfig.join(", ")}. Fix: ${command}`] : []),
    ...(ofVm.length > 0
      ? [
          `${name}: ${ofVm.join(", ")}; Proxmox has another size for its VM than the stack file. ` +
            `Fix: hybrid up --stack ${stack} --refresh && ${command}`,
        ]
      : []),
  ]);
  lines.push(...unknownRefusals(context, waiting));
  if (lines.length > 0)
    throw new Error(["These changes are not in effect:", ...lines].join("\n  "));
}
