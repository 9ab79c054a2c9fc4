import {
  disksMatching,
  type Hardware,
  mainboardOf,
} from "../../../components/talosNode/machines/own/hardware";
import { diskName, diskSelector } from "../../../config/sections/machine";
import type { MachineNode } from "../../../config/model/nodes/topology";
import { type Check, type Finding, ok, warning } from "../checks/check";
import type { AskMachines } from "./machines";

/** Bridges to SATA report these for each disk. */
const bridgeIds = /^(naa\.500000000000000[01]|0+|0?123456789[\dA-F]*)$/i;

function enclosureRisk(
  { name, machine: { dataDisk } }: MachineNode,
  hardware: Hardware,
): readonly Finding[] {
  if (dataDisk === undefined) return [];
  const isUsb = disksMatching(hardware, dataDisk).some(({ transport }) => transport === "usb");
  if (!isUsb && !bridgeIds.test(diskSelector(dataDisk)[1])) return [];
  const seen = `machine.dataDisk: ${diskName(dataDisk)} may name its enclosure, so Talos would format another disk in it without a question`;
  return [
    warning(
      name,
      seen,
      "put no other disk into that enclosure, and connect no second one of its kind",
    ),
  ];
}

function risksOf(node: MachineNode, hardware: Hardware): readonly Finding[] {
  const { name, address, machine, diskEncryption } = node;
  const boot = warning(
    name,
    "its reboots skip the firmware, so a power failure may be its first real boot",
    `set machine.kexec to false, and run 'hybrid up'. Then, while you are at the machine: talosctl -n ${address} reboot (docs/start/machines.md#a-power-failure)`,
  );
  const mainboard = warning(
    name,
    "the stack file does not record the mainboard that unlocks its disks, so a restore cannot tell if they are locked",
    `set machine.mainboard to "${mainboardOf(hardware)}"`,
  );
  const risks = [
    ...enclosureRisk(node, hardware),
    ...(machine.kexec === false ? [] : [boot]),
    ...(diskEncryption === true && machine.mainboard !== mainboardOf(hardware) ? [mainboard] : []),
  ];
  return risks.length > 0 ? risks : [ok(name, "no known risk")];
}

/** Warns of what a running machine shows only at its next incident. The check `disks` reports one that does not answer. */
export const hardware = (ask: AskMachines): Check => ({
  name: "hardware",
  run: async (context) =>
    (await ask(context)).flatMap(({ node, answer, hasJoined }) =>
      !hasJoined || "cause" in answer || !answer.isNode ? [] : risksOf(node, answer),
    ),
});
