// @lazyImports
import * as pulumi from "@pulumi/pulumi";
import * as random from "@pulumi/random";
import type * as talos from "@pulumiverse/talos";
import { FixableError } from "../../../../base/fixableError";
import { messageOf } from "../../../../base/messageOf";
import { NotYet, poll } from "../../../../base/wait";
import { machineKeysOf } from "../../../../config/deployed/state/nodes";
import type { MachineNode } from "../../../../config/model/nodes/topology";
import type { ClientCredentials } from "../../../shared/certificates/clientCertificate";
import { decoded } from "../../../shared/certificates/credentials";
import { valueOf } from "../../gate/gateHooks";
import { listResources, machineStage } from "../../gate/machineState";
import { LostCallError } from "../../gate/talosApi";
import { report, resourceHook } from "../../../shared/run/hooks";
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

const refusal = (node: MachineNode, lines: readonly string[]): Error =>
  new Error([...lines, `${node.name} got no machine config.`].join("\n"));

/** Reads the machine. @returns the devices that must be wiped before its machine config */
async function devicesToWipe(
  node: MachineNode,
  credentials: ClientCredentials,
): Promise<readonly string[]> {
  let hardware = await readHardware(node.address, credentials);
  // One lost request must not count as a machine that does not answer.
  if ("cause" in hardware) hardware = await readHardware(node.address, credentials);
  if ("cause" in hardware)
    throw refusal(node, [refusalText(node, { key: "address", ...hardware })]);
  const { refusals, wiped } = hardware.isNode
    ? { refusals: linkRefusals(node, hardware), wiped: [] }
    : planInstallation(node, hardware);
  const lines = refusals.map((finding) => refusalText(node, finding));
  if (lines.length > 0) throw refusal(node, lines);
  return wiped;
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
  for (let attempt = 1; ; attempt += 1) {
    // After a lost wipe, this look shows what is left, and whether the owner's consent still covers it.
    const devices = await devicesToWipe(node, credentials);
    if (devices.length === 0) return;
    try {
      await wipe(node.address, devices);
      return;
    } catch (error) {
      if (error instanceof LostCallError && attempt === 1) continue;
      const cause = `Talos cannot erase ${devices.join(", ")} (${messageOf(error)})`;
      const fix = "docs/start/machines.md#erase-a-disk";
      throw refusal(node, [refusalText(node, { key: "machine", cause, fix })]);
    }
  }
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
  let hasReported = false as boolean;
  await poll(async () => (await isInstalled()) || new NotYet(), {
    seconds: installationMinutes * 60,
    pollSeconds: 1,
    // The machine reboots meanwhile.
    tolerates: () => true,
    onPending: ({ looks }) => {
      if (looks % 30 !== 5) return;
      hasReported = true;
      report(
        `${name}: waiting for the installation of Talos and the reboot. Stay at its screen, and leave the USB stick in`,
      );
    },
    onTimeout: () => {
      throw new FixableError(
        `${name} (${address}): Talos has not started from the disk after ${installationMinutes} minutes`,
        "look at its screen. If Talos has halted, or another system runs, put the disk first in the boot order and restart the machine. " +
          "Then run 'hybrid up' again (docs/start/machines.md#the-machine-does-not-answer)",
      );
    },
  });
  if (hasReported) report(`${name}: Talos runs from the disk. You can remove the USB stick`);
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
