import { isDeepStrictEqual } from "node:util";
import { splitWords } from "../../../../base/splitWords";
import type { ProxmoxCluster } from "../../../proxmox/cluster";
import { getHost, proxmoxError } from "../../../proxmox/home";
import type { VmConfig } from "../../../proxmox/objects";
import { hasPrivilege } from "../../../proxmox/permissions";
import { startVm, stopVm } from "../../../proxmox/vmPower";
import { createVm, deleteVm, type DiskRequest, getVm, updateVm } from "../../../proxmox/vms";
import { disksOf } from "../../../proxmox/volumes";
import { blocks, flag, defined, inRecordedOrder, number, text, texts } from "../../inputs";
import { type Properties, type Value, isProperties } from "../../values";
import type { RetryPolicy, VendorResource } from "../../vendorResource";

const block = (value: Value | undefined): Properties => (isProperties(value) ? value : {});

const isCard = (slot: Properties): boolean => flag(slot["enabled"], true);

/** What the provider reads for a slot between two cards. */
const emptySlot: Properties = { enabled: false, bridge: "", model: "", macAddress: "", vlanId: 0 };

const cardModels = splitWords("e1000 e1000e rtl8139 virtio vmxnet3");

const configOf = (inputs: Properties): VmConfig => ({
  name: text(inputs["name"]) ?? "",
  cores: number(block(inputs["cpu"])["cores"]) ?? 1,
  memoryMiB: number(block(inputs["memory"])["dedicated"]) ?? 512,
  tags: texts(inputs["tags"]),
  addresses: blocks(block(inputs["initialization"])["ipConfigs"]).flatMap(
    ({ ipv4 }) => text(block(ipv4)["address"])?.split("/", 1) ?? [],
  ),
  nics: blocks(inputs["networkDevices"])
    .filter(isCard)
    .map(({ bridge, vlanId }) => ({
      bridge: text(bridge) ?? "vmbr0",
      vlanId: number(vlanId) ?? null,
    })),
  mappings: blocks(inputs["hostpcis"]).flatMap(({ mapping }) => text(mapping) ?? []),
  isProtected: flag(inputs["protection"], false),
  stored: inputs,
});

/** The provider writes all slots of such a kind if the kind has changed, and none otherwise. */
const deviceKinds = splitWords(`
  amdSev audioDevice hostpcis networkDevices rngs serialDevices tpmState usbs virtiofs watchdog
`);

/** The settings after an update. Hardware that was added by hand stays only while its kind is unchanged. */
function updated(stored: Properties, olds: Properties, news: Properties): Properties {
  const kept = deviceKinds.flatMap((kind) => {
    const devices = stored[kind];
    const isSame = isDeepStrictEqual(olds[kind] ?? [], news[kind] ?? []);
    return isSame && devices !== undefined ? [[kind, devices] as const] : [];
  });
  return { ...news, ...Object.fromEntries(kept) };
}

const diskOf = (disk: Properties): DiskRequest => ({
  slot: text(disk["interface"]) ?? "",
  datastoreId: text(disk["datastoreId"]) ?? "local-lvm",
  sizeGiB: number(disk["size"]) ?? 8,
  ...defined({ importFrom: text(disk["importFrom"]) }),
});

/** The properties of a VM. Its disks do not include Kubernetes volumes. */
function read(cluster: ProxmoxCluster, id: string, recorded: Properties): Properties | undefined {
  const vm = cluster.objects("vm").get(id);
  // Proxmox lists only VMs for which the account has this privilege.
  if (vm === undefined || !hasPrivilege(cluster, `/vms/${id}`, "VM.Audit")) return undefined;
  getHost(cluster.store, vm.node);
  const { config, macAddress } = vm;
  const stored = config.stored as Properties;
  const slots = disksOf(cluster, vm.vmId).map(({ attachedTo }) => attachedTo?.slot);
  return {
    ...stored,
    vmId: vm.vmId,
    nodeName: vm.node,
    name: config.name,
    tags: inRecordedOrder(recorded["tags"], config.tags),
    cpu: { ...block(stored["cpu"]), cores: config.cores },
    memory: { ...block(stored["memory"]), dedicated: config.memoryMiB },
    disks: blocks(stored["disks"]).filter((disk) => slots.includes(text(disk["interface"]))),
    networkDevices: blocks(stored["networkDevices"]).map((nic, _slot, all) => {
      if (!isCard(nic)) return emptySlot;
      const index = all.filter(isCard).indexOf(nic);
      const { bridge = "", vlanId = null } = config.nics[index] ?? {};
      return { ...nic, macAddress, bridge, vlanId: vlanId ?? 0 };
    }),
    macAddresses: [macAddress],
    started: vm.status === "running",
    // The guest agent is not simulated.
    ipv4Addresses: [],
    ipv6Addresses: [],
    networkInterfaceNames: [],
  };
}

/** The provider sends updates and deletions to the host in the state, which a migrated VM has left. */
function checkHost(cluster: ProxmoxCluster, vmId: number, recorded: Properties): void {
  const node = getHost(cluster.store, text(recorded["nodeName"]) ?? "").name;
  if (getVm(cluster, vmId).node === node) return;
  const file = `nodes/${node}/qemu-server/${vmId}.conf`;
  throw proxmoxError(500, `Configuration file '${file}' does not exist`);
}

/** Retries requests that could not start a task, but not failed tasks. */
export const startingTask: RetryPolicy = {
  attempts: 3,
  isTransient: ({ code }) => /^5\d\d$/.test(code ?? ""),
};

/** The id in the state for the id of an import: `2101` for `atlas/2101`. */
export const hostlessId = (imported: string): string => imported.replace(/^[^/:]+\//, "");

/** Uses the same requests as the official provider. */
export const vm: VendorResource<ProxmoxCluster> = {
  importedId: hostlessId,
  rereadLists: ["networkDevices"],
  checkInputs: ({ networkDevices }) =>
    blocks(networkDevices)
      .map(({ model }) => text(model) ?? "virtio")
      .filter((model) => !cardModels.includes(model))
      .map((model) => ({
        property: "networkDevices",
        reason: `expected model to be one of ${JSON.stringify(cardModels)}, got ${model}`,
      })),
  create: async (requests, { inputs }) => {
    const { vmId } = await requests.send(
      "create",
      (api) =>
        createVm(api, {
          node: text(inputs["nodeName"]) ?? "",
          settings: configOf(inputs),
          disks: blocks(inputs["disks"]).map(diskOf),
          ...defined({ vmId: number(inputs["vmId"]) }),
        }),
      startingTask,
    );
    if (flag(inputs["started"], true)) {
      await requests.completeCreation(vmId, () =>
        requests.send("start", (api) => startVm(api, vmId), startingTask),
      );
    }
    return { id: vmId };
  },
  update: async (requests, { id, inputs, news }) => {
    const vmId = Number(id);
    await requests.send("update", (api) => {
      checkHost(api, vmId, inputs);
    });
    if (!isDeepStrictEqual(inputs, news)) {
      await requests.send("update", (api) => {
        const stored = getVm(api, vmId).config.stored as Properties;
        return updateVm(api, vmId, configOf(updated(stored, inputs, news)));
      });
    }
    const isStarted = flag(news["started"], true);
    if (isStarted === flag(inputs["started"], true)) return;
    if (isStarted === (getVm(requests.api, vmId).status === "running")) return;
    const [verb, power] = isStarted ? (["start", startVm] as const) : (["stop", stopVm] as const);
    await requests.send(verb, (api) => power(api, vmId), startingTask);
  },
  destroy: async (requests, { id, inputs }) => {
    const destroysUnreferencedDisks = flag(inputs["deleteUnreferencedDisksOnDestroy"], true);
    await requests.send("stop", (api) => {
      checkHost(api, Number(id), inputs);
      stopVm(api, Number(id));
    });
    await requests.sendUnlessGone(
      "delete",
      (api) => {
        checkHost(api, Number(id), inputs);
        deleteVm(api, Number(id), { destroysUnreferencedDisks });
      },
      startingTask,
    );
  },
  read,
};
