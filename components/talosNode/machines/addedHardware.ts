import { isDeepStrictEqual } from "node:util";
import * as pulumi from "@pulumi/pulumi";
import { type Json, type JsonObject, isList, objectAt, textAt, valueAt } from "../../../base/json";
import { warn } from "../../../config/problems/wording";
import { replacedNode } from "../../../config/run/replaceRun";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import type { HomeNodeSettings } from "../../../config/sections/settings";
import { deployedResources } from "../../../base/pulumi/stackState";
import { undeclaredDevices } from "../gate/restarts";
import { resourceHook } from "../../shared/run/hooks";
import { refreshCommand } from "./movedVms";

/*
 * The provider reads all hardware of a VM into the state, at a refresh and after each update. It then removes each
 * device that the program lacks. So the program ignores the kinds that it never declares, and repeats the further
 * devices of the other kinds.
 */

/** Inputs of a VM that the program never sets. */
export const undeclaredHardware = ["amdSev", ...undeclaredDevices];

type Vm = Pick<HomeNodeSettings, "name" | "vmId">;

/** The provider returns absent settings as empty, and rejects some of them as inputs. `enabled` is deprecated. */
const asInput = (device: Json): JsonObject =>
  Object.fromEntries(
    Object.entries(objectAt(device)).filter(
      ([key, value]) => value !== "" && value !== null && !(key === "enabled" && value === true),
    ),
  );

/** The devices of a VM in the state. A VM that replaces it starts without them. */
async function deployedDevices(vm: Vm, key: string): Promise<readonly Json[]> {
  if (replacedNode() === vm.name) return [];
  const [, resource] =
    Object.entries(await deployedResources()).find(
      ([urn, resource]) =>
        urn.endsWith(`${resourceType.homeVm}::${vm.name}`) &&
        valueAt(resource, "outputs", "vmId") === vm.vmId,
    ) ?? [];
  const devices = valueAt(resource, "outputs", key);
  return isList(devices) ? devices : [];
}

/** Proxmox has further models, which the provider reads but rejects as inputs. */
const cardModels = ["e1000", "e1000e", "rtl8139", "virtio", "vmxnet3"];

const isEmptySlot = (card: Json): boolean =>
  textAt(card, "model") === "" || valueAt(card, "enabled") === false;

/** Why no input equals what the provider has read for a slot, with the fix; undefined if one does. */
function slotProblem({ vmId }: Vm, card: Json, slot: string): string | undefined {
  if (isEmptySlot(card)) {
    return (
      `each deployment updates the VM, because it has a gap between its network cards, got no ${slot}. ` +
      "The update can remove a card that was added since the last refresh. " +
      `Fix: on its host, add a disconnected card with 'qm set ${vmId} --${slot} virtio,link_down=1'`
    );
  }
  if (cardModels.includes(textAt(card, "model"))) return undefined;
  return (
    `the provider rejects the model of the network card ${slot}, got ${textAt(card, "model")}. ` +
    `Fix: in Proxmox, choose one of ${cardModels.join(", ")}`
  );
}

/**
 * The cards after the first. The position of a card is its slot, so an empty slot is a disabled card. The list is
 * always needed: without it, the provider removes all cards.
 */
export const addedNetworkCards = async (vm: Vm): Promise<readonly JsonObject[]> =>
  (await deployedDevices(vm, "networkDevices")).slice(1).map((card, index) => {
    const problem = slotProblem(vm, card, `net${index + 1}`);
    if (problem !== undefined)
      void warn(`${vm.name}: ${problem}, then run: ${refreshCommand(vm.name, pulumi.getStack())}`);
    // An absent bridge would mean vmbr0.
    return isEmptySlot(card) ? { enabled: false } : { bridge: "", ...asInput(card) };
  });

type PciDevice = JsonObject & { readonly device: string };

/** All PCI devices of a VM with a GPU, in the order of their slots, as the provider reads them. */
export async function withAddedPciDevices(vm: Vm, gpu: JsonObject): Promise<PciDevice[]> {
  const slotOf = (device: Json): number => Number(textAt(device, "device").replace("hostpci", ""));
  const deployed = await deployedDevices(vm, "hostpcis");
  const own = deployed.find((device) => textAt(device, "mapping") === gpu["mapping"]);
  const added = deployed
    .filter((device) => device !== own)
    .map((device) => ({ ...asInput(device), device: textAt(device, "device") }));
  let slot = own === undefined ? 0 : slotOf(own);
  while (added.map(slotOf).includes(slot)) slot += 1;
  return [{ device: `hostpci${slot}`, ...gpu }, ...added].toSorted(
    (left, right) => slotOf(left) - slotOf(right),
  );
}

/**
 * With `pulumi up --refresh`, the program reads the state from before the refresh, and lacks the devices that it
 * finds. The next run has them. This does not run in a preview, which stores no refresh.
 */
export const rejectRemovedHardware = (name: string, gpuMapping?: string): pulumi.ResourceHook =>
  resourceHook(`${name}-added-hardware`, ({ oldOutputs, newInputs }) => {
    const addedSlots = (vm: unknown, kind: string): readonly unknown[] => {
      const devices = valueAt(vm as Json, kind);
      return (isList(devices) ? devices : []).flatMap((device, index): unknown[] => {
        if (kind === "networkDevices") return index === 0 || isEmptySlot(device) ? [] : [index];
        return textAt(device, "mapping") === gpuMapping ? [] : [textAt(device, "device")];
      });
    };
    const kinds = ["networkDevices", ...(gpuMapping === undefined ? [] : ["hostpcis"])];
    const isKept = (kind: string): boolean =>
      isDeepStrictEqual(addedSlots(newInputs, kind), addedSlots(oldOutputs, kind));
    if (kinds.every(isKept)) return;
    throw new Error(
      `${name}: not changed, because the provider would remove a network card or PCI device that was added in Proxmox, or restore a removed one. ` +
        "Fix: run this command again, which keeps the devices",
    );
  });
