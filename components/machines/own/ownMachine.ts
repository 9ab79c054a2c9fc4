// @lazyImports
import { setTimeout as sleep } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import * as random from "@pulumi/random";
import type * as talos from "@pulumiverse/talos";
import { messageOf } from "../../../config/base/messageOf";
import { machineKeysOf } from "../../../config/deployed/state/nodes";
import type { MachineNode } from "../../../config/model/nodes/topology";
import type { ClientCredentials } from "../../certificates/clientCertificate";
import { decoded } from "../../certificates/credentials";
import { valueOf } from "../../gate/gateHooks";
import { listResources, machineStage } from "../../gate/machineState";
import { report, resourceHook } from "../../run/hooks";
import type { Machine, MachineOptions } from "../machine";
import { readHardware, wipe } from "./hardware";
import { linkRefusals, planInstallation, refusalText } from "./installation";

/** Nobody creates the machine. This resource carries its protection, and the keys that only a new installation changes. */
export function ownMachine(
  node: MachineNode,
  parent: pulumi.Resource,
  { dependsOn = [] }: MachineOptions,
): Machine {
  const keepers = machineKeysOf(node.machine);
  // Without a reset, a removed machine would stay in the cluster.
  const resource = new random.RandomId(
    node.name,
    { byteLength: 8, keepers },
    { parent, dependsOn, protect: true },
  );
  return { resource, address: pulumi.output(node.address), identity: resource.id };
}

/**
 * The provider sends the cluster's keys to whichever machine answers, and Talos erases the disk without a question.
 * So this precedes each machine config. It wipes what the owner has agreed to, and what the installer does not.
 *
 * @throws Error with each refusal
 */
export async function prepareMachine(
  node: MachineNode,
  credentials: ClientCredentials,
): Promise<void> {
  const hardware = await readHardware(node.address, credentials);
  const refuse = (lines: readonly string[]): void => {
    if (lines.length > 0)
      throw new Error([...lines, `${node.name} got no machine config.`].join("\n"));
  };
  if ("cause" in hardware) {
    refuse([refusalText(node, { key: "address", ...hardware })]);
    return;
  }
  const { refusals, wiped } = hardware.isNode
    ? { refusals: linkRefusals(node, hardware), wiped: [] }
    : planInstallation(node, hardware);
  refuse(refusals.map((one) => refusalText(node, one)));
  if (wiped.length === 0) return;
  await wipe(node.address, wiped).catch((error: unknown) => {
    const cause = `Talos cannot erase ${wiped.join(", ")} (${messageOf(error)})`;
    refuse([refusalText(node, { key: "machine", cause, fix: "docs/machines.md#erase-a-disk" })]);
  });
}

/** The download of the installer, the installation, and one reboot. */
const installationMinutes = 20;

/** @throws Error unless the node runs from its disk in time */
export async function awaitInstallation(
  { name, address }: MachineNode,
  credentials: ClientCredentials,
): Promise<void> {
  const isInstalled = async (): Promise<boolean> =>
    (await listResources(address, credentials, "runtime", "SystemDisks.block")).length > 0 &&
    ["booting", "running"].includes(await machineStage(address, credentials));
  const started = Date.now();
  let polls = 1;
  for (; !(await isInstalled().catch(() => false)); polls += 1) {
    if (Date.now() - started > installationMinutes * 60_000) {
      throw new Error(
        `${name} (${address}): Talos has not started from the disk after ${installationMinutes} minutes. Fix: look at its screen. ` +
          "If Talos has halted, or another system runs, put the disk first in the boot order and restart the machine. Then run 'hybrid up' again (docs/machines.md#the-machine-does-not-answer)",
      );
    }
    if (polls % 30 === 5)
      report(
        `${name}: waiting for the installation of Talos and the reboot. Stay at its screen, and leave the USB stick in`,
      );
    await sleep(1_000);
  }
  if (polls > 5) report(`${name}: Talos runs from the disk. You can remove the USB stick`);
}

/** Hooks of the machine config. A machine can also be back in maintenance mode at an update. */
export function ownMachineHooks(
  name: string,
  node: MachineNode,
  client: pulumi.Output<talos.types.output.machine.ClientConfiguration>,
): Readonly<Record<"before" | "after", pulumi.ResourceHook>> {
  const hook = (step: string, run: typeof prepareMachine): pulumi.ResourceHook =>
    resourceHook(`${name}-${step}`, async () => {
      await run(node, decoded(await valueOf(client, 60)));
    });
  return { before: hook("hardware", prepareMachine), after: hook("installed", awaitInstallation) };
}
