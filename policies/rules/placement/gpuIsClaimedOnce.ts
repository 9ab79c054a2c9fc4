import type { ResourceValidationArgs } from "@pulumi/policy";
import { slotOf } from "../../../config/model/nodes/iommuGroup";
import { currentStack } from "../../engine/currentStack";
import { nodeOf } from "../../read/ancestry";
import { declaresPciDevice } from "../../read/pciDevices";
import { type Program, programRule, type Report } from "../../engine/rule";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { collectUnknowns, unchecked } from "../../engine/unknown";
import { elementReaders, textOrEmpty, toText, valueAt } from "../../../base/values";

/** A PCI device of a VM. */
interface Device {
  readonly shown: string;
  /** The cards of which Proxmox takes a free one; none for a mediated device, which shares its card. */
  readonly cards: readonly string[];
}

const missingDomain = /^(?=[0-9a-f]{2}:[0-9a-f]{2}(?:\.|$))/;

/** `01:00`, `0000:01:00` and `0000:01:00.0` are one card. */
function addressOf(host: unknown, address: unknown): string {
  const card = slotOf(toText(address).toLowerCase().replace(missingDomain, "0000:"));
  return `${toText(host)} ${card}`;
}

/** Hosts and addresses of a mapping. */
function placesOf(mapping: ResourceValidationArgs): readonly string[] {
  return elementReaders(mapping.props["maps"]).map((read) => {
    const map = read();
    return addressOf(valueAt(map, "node"), valueAt(map, "path"));
  });
}

/** PCI devices of a VM, by address or by mapping. */
function devicesOf(
  vm: ResourceValidationArgs,
  mappings: readonly ResourceValidationArgs[],
): readonly Device[] {
  const { props } = vm;
  return elementReaders(props["hostpcis"]).map((read) => {
    const device = read();
    const host = toText(props["nodeName"]);
    const mapping = valueAt(device, "mapping");
    const id = valueAt(device, "id");
    const shown = textOrEmpty(mapping) || toText(id);
    if (valueAt(device, "mdev")) return { shown, cards: [] };
    if (!mapping) return { shown, cards: [addressOf(host, id)] };
    const cards = mappings
      .filter((candidate) => candidate.props["name"] === mapping)
      .flatMap(placesOf)
      .filter((place) => place.startsWith(`${host} `));
    return { shown, cards: cards.length > 0 ? cards : [`${host} mapping ${shown}`] };
  });
}

/** `ignoreChanges` has no effect on a new VM. In a deployed one, it keeps what was added by hand. */
function isAddedByHand(...vms: readonly ResourceValidationArgs[]): boolean {
  if (vms.every(declaresPciDevice)) return false;
  const deployed = currentStack().deployed();
  if (!deployed) throw unchecked(["which VMs with a shared PCI device are new can't be known"]);
  return vms.every((vm) => deployed.some(({ urn }) => urn === vm.urn));
}

/** By card, the first VM that uses it. */
type CardOwners = Map<string, ResourceValidationArgs>;

/** Gives a VM a free card of the device. If none is free, returns the VM that has the first one. */
function takeCard(
  vm: ResourceValidationArgs,
  { cards }: Device,
  owners: CardOwners,
): ResourceValidationArgs {
  const card = cards.find((candidate) => !owners.has(candidate)) ?? cards[0];
  if (card === undefined) return vm;
  const owner = owners.get(card) ?? vm;
  owners.set(card, owner);
  return owner;
}

function checkOwner(
  vm: ResourceValidationArgs,
  device: Device,
  owners: CardOwners,
  report: Report,
): void {
  const owner = takeCard(vm, device, owners);
  if (owner === vm || isAddedByHand(owner, vm)) return;
  report({
    subject: `VM '${vm.name}'`,
    actual: `uses device ${device.shown}, as '${owner.name}' does`,
    expected: "a device of its own",
    fix: "remove it from `gpu` or `hostpcis` of one of the two VMs.",
    urn: vm.urn,
  });
}

const hasToolkit = ({ type, props }: ResourceValidationArgs): boolean =>
  type === resourceType.schematic &&
  String(props["schematic"]).includes("nvidia-container-toolkit");

function checkGpuNode(
  vm: ResourceValidationArgs,
  device: Device,
  { inputs }: Program,
  report: Report,
): void {
  const role = nodeOf(vm)?.["role"];
  // The device of another VM, or of a node without `gpu`, need not be a GPU.
  if (role === undefined || !declaresPciDevice(vm)) return;
  const about = { subject: `VM '${vm.name}'`, urn: vm.urn };
  if (role !== "worker") {
    const actual = `uses device ${device.shown} as ${toText(role)}`;
    report({ ...about, actual, expected: "role worker" });
  }
  if (!inputs.some(hasToolkit)) {
    const actual = `uses device ${device.shown}, and no schematic has the container toolkit`;
    report({ ...about, actual, expected: "siderolabs/nvidia-container-toolkit-*" });
  }
}

/** @param firstMappings by card, the name of the first mapping that leads to it */
function checkMapping(
  mapping: ResourceValidationArgs,
  firstMappings: Map<string, string>,
  report: Report,
): void {
  for (const place of placesOf(mapping)) {
    const first = firstMappings.get(place);
    if (first === undefined) {
      firstMappings.set(place, mapping.name);
      continue;
    }
    report({
      subject: `mapping '${mapping.name}'`,
      actual: `leads to ${place}, as '${first}' does`,
      expected: "a device of its own",
      urn: mapping.urn,
    });
  }
}

/** Only one running VM can use a GPU. A crash of the GPU can reset its VM, so it runs no etcd member. */
export const gpuIsClaimedOnce = programRule(
  {
    name: "gpu-is-claimed-once",
    description:
      "A PCI device belongs to one VM. A node with a GPU is a worker with the NVIDIA container toolkit.",
    severity: "high",
    noAdmissionPolicy: "VMs are not Kubernetes objects.",
    remediationSteps:
      "set `gpu` on one node with the role worker. Its image contains `siderolabs/nvidia-container-toolkit-*`.",
    thresholds: {},
  },
  (program, _settings, report) => {
    const vms = program.inputs.filter(({ type }) => type === resourceType.homeVm);
    const mappings = program.inputs.filter(({ type }) => type === resourceType.pciMapping);
    const owners: CardOwners = new Map();
    const firstMappings = new Map<string, string>();
    collectUnknowns([
      ...vms.map((vm) => () => {
        for (const device of devicesOf(vm, mappings)) {
          checkOwner(vm, device, owners, report);
          checkGpuNode(vm, device, program, report);
        }
      }),
      ...mappings.map((mapping) => () => {
        checkMapping(mapping, firstMappings, report);
      }),
    ]);
  },
);
