import type { ClientCredentials } from "../../../components/shared/certificates/clientCertificate";
import { configWithoutOrder, orderFormat } from "../../../components/talosNode/machines/own/format";
import {
  contentsText,
  type Disk,
  momentCode,
  partitionOf,
  wipe,
} from "../../../components/talosNode/machines/own/hardware";
import { FixableError } from "../../../base/fixableError";
import { formatValue } from "../../../config/problems/problem";
import { UsageError } from "../../base/command/exitCodes";
import { NotYet } from "../../base/wait";
import { titleOf, unrecognized } from "../../deploy/interview/machine";
import type { StackContext } from "../../stack/context";
import { type RunningNode, useOf } from "./disks";

export type Target = RunningNode & { readonly credentials: ClientCredentials };

export const readAgain = ({ stack }: Pick<StackContext, "stack">, { node }: RunningNode): string =>
  `hybrid node add ${node.address} --stack ${stack}`;

/** @throws UsageError unless the code is that of a disk that the node does not use */
export function diskWithCode(
  context: Pick<StackContext, "stack">,
  running: RunningNode,
  code: string,
): Disk {
  const disk = running.hardware.disks.find(
    (candidate) => momentCode(candidate) === code.toLowerCase(),
  );
  const cause = disk
    ? useOf(running, disk)
    : "is the code of no disk. A code ends when its disk is unplugged or changed, and at a reboot";
  if (disk && cause === undefined) return disk;
  throw new UsageError(
    `--format: ${formatValue(code)} ${cause ?? ""}. Nothing was erased`,
    `take a code from the list of: ${readAgain(context, running)}`,
  );
}

export const erasureText = (disk: Disk): string =>
  `This erases ${titleOf(disk)}, which ${disk.contents.length > 0 ? `has ${contentsText(disk.contents)}` : unrecognized}.`;

async function runningConfig({ node, credentials }: Target): Promise<string> {
  const config = await configWithoutOrder(node.address, credentials);
  if (config !== undefined) return config;
  throw new FixableError(
    `${node.name}: another run formats a disk`,
    "run the command again in a minute. If this stays, restart the machine",
  );
}

/** Reads the disk again, because the question can have waited for hours. */
export async function wipeDisk(
  context: Pick<StackContext, "stack" | "readHardware">,
  target: Target,
  disk: Disk,
): Promise<void> {
  const { node, credentials } = target;
  await runningConfig(target);
  const hardware = await context.readHardware(node.address, credentials);
  if ("cause" in hardware) throw new FixableError(hardware.cause, hardware.fix);
  await wipe(
    node.address,
    [diskWithCode(context, { ...target, hardware }, momentCode(disk)).device],
    credentials,
  );
}

/** @returns the UUID of the new file system, when the order has left the node */
export async function formatDisk(
  context: Pick<StackContext, "stack" | "readHardware" | "wait" | "terminal">,
  target: Target,
  disk: Disk,
): Promise<string> {
  const { node, credentials } = target;
  await wipeDisk(context, target, disk);
  const label = await orderFormat(node.address, credentials, await runningConfig(target), disk);
  context.terminal.print("Talos formats the disk. That takes about a minute.");
  const look = async (): Promise<string | NotYet> => {
    if ((await configWithoutOrder(node.address, credentials)) === undefined)
      return new NotYet("the order has not ended");
    const hardware = await context.readHardware(node.address, credentials);
    if ("cause" in hardware) return new NotYet(hardware.cause);
    const [made] = hardware.disks.flatMap((candidate) => partitionOf(candidate, label) ?? []);
    return made?.uuid && !made.mountPoint ? made.uuid : new NotYet("Talos has not finished it");
  };
  const fix = `look for errors of the disk: talosctl -n ${node.address} dmesg. Then restart the machine, and run: ${readAgain(context, target)}`;
  return context.wait.until(look, {
    what: "the new file system",
    seconds: 300,
    pollSeconds: 3,
    tolerates: () => true,
    fix,
  });
}
