import type { RefusedKey } from "../../sections/changeRules";
import { changesFix, editFix, type Fix, removalFix, settingFix, textFix } from "../../problems/fix";
import type { Json } from "../../../base/json";
import { regionOf } from "../../model/cost/regions";
import { formatValue } from "../../problems/problem";
import type {
  HomeNodeSettings,
  NodeSettings,
  Settings,
  VpsNodeSettings,
} from "../../sections/settings";
import { type ServerType, serverTypes } from "../../sections/values/serverTypes";
import {
  type DeployedNode,
  type DeployedServer,
  type DeployedVm,
  type MachineKeys,
  machineKeysOf,
} from "../state/nodes";
import { encryptionChange, ownVolumes } from "../../model/storage/diskEncryption";
import { patchesFor } from "../../model/nodes/patches";
import { isHaManaged } from "../../model/nodes/proxmoxHosts";
import { type RefusedChange, refusedChange } from "./refusedChange";
import { isVm } from "../../model/nodes/topology";
import { volumeClassOf, volumeNodesAtHome } from "../../model/storage/volumeClasses";

type Value = string | number | undefined;

const restore = (path: string, value: Value): Fix =>
  value === undefined ? removalFix(path) : settingFix(path, value);

/** The refusal of a node's key whose value differs from the deployed one. */
function ifChanged(
  key: RefusedKey,
  entry: string,
  { name }: DeployedNode,
  [deployed, wanted]: readonly [Value, Value],
): readonly RefusedChange[] {
  if (deployed === undefined || deployed === wanted) return [];
  const path = key.replace("nodes[]", entry);
  const found = `${name} has ${formatValue(deployed)}, got ${formatValue(wanted)}`;
  return [refusedChange(key, { path, found, ...restore(path, deployed), node: name })];
}

function smallerDisk(
  { serverType }: VpsNodeSettings,
  server: DeployedServer,
  entry: string,
): readonly RefusedChange[] {
  const { diskGiB } = serverTypes[serverType];
  if (serverType === server.serverType || diskGiB >= server.diskGiB) return [];
  const region = regionOf(server.location);
  const fitting = Object.entries<ServerType>(serverTypes)
    .filter(
      ([, type]) =>
        type.diskGiB >= server.diskGiB && type.soldIn.some((soldRegion) => soldRegion === region),
    )
    .map(([name]) => name);
  const path = `${entry}.serverType`;
  return [
    refusedChange("nodes[].serverType", {
      path,
      found: `${server.name} has a disk of ${server.diskGiB} GB, got ${formatValue(serverType)} with ${diskGiB} GB (large enough: ${fitting.join(", ")})`,
      ...settingFix(path, server.serverType),
      node: server.name,
    }),
  ];
}

function otherPrimaryIp(
  { primaryIpv4 }: VpsNodeSettings,
  { name, address, primaryIpId, ownsPrimaryIp }: DeployedServer,
  entry: string,
): readonly RefusedChange[] {
  const isKnown = primaryIpId !== 0;
  const isSame = primaryIpv4?.address === address && (!isKnown || primaryIpv4.id === primaryIpId);
  if (primaryIpv4 === undefined ? ownsPrimaryIp : isSame && !ownsPrimaryIp) return [];
  const path = `${entry}.primaryIpv4`;
  const has = ownsPrimaryIp
    ? `the primary IP ${address}, which the program has created and would delete`
    : `the primary IP ${address}${isKnown ? ` with the id ${primaryIpId}` : ""}`;
  const restored = isKnown
    ? changesFix([
        { path: `${path}.id`, value: primaryIpId },
        { path: `${path}.address`, value: address },
      ])
    : editFix(`restore 'primaryIpv4' of ${name}`);
  return [
    refusedChange("nodes[].primaryIpv4.id", {
      path,
      found: `${name} has ${has}, got ${formatValue(primaryIpv4)}`,
      ...(ownsPrimaryIp ? removalFix(path) : restored),
    }),
  ];
}

function otherGpu(
  { gpu }: HomeNodeSettings,
  vm: DeployedVm,
  entry: string,
): readonly RefusedChange[] {
  if (vm.hasGpu === (gpu !== undefined)) return [];
  const path = `${entry}.gpu`;
  return [
    refusedChange("nodes[].gpu", {
      path,
      found: vm.hasGpu ? `${vm.name} has a GPU, got none` : `${vm.name} has no GPU, got one`,
      ...(vm.hasGpu ? editFix(`restore 'gpu' of ${vm.name}`) : removalFix(path)),
    }),
  ];
}

/** The host from which a VM would have to move. One that was migrated by hand keeps its zone, and stays where it is. */
const hostFor = (wanted: string, { host, zone }: DeployedVm): string =>
  zone === wanted ? zone : host;

/** HA migrates a running VM to the host of its rule. */
function otherHost(
  node: HomeNodeSettings,
  vm: DeployedVm,
  entry: string,
  sites: Settings["sites"],
): readonly RefusedChange[] {
  if (node.host === undefined || isHaManaged(node, sites.home.proxmox)) return [];
  return ifChanged("nodes[].host", entry, vm, [hostFor(node.host, vm), node.host]);
}

function otherEncryption(
  { name, role, localPathGiB, diskEncryption = false }: NodeSettings,
  deployed: DeployedNode,
  entry: string,
  talosPatches: Settings["talosPatches"],
): readonly RefusedChange[] {
  const patches = patchesFor({ role, name }, talosPatches) as readonly Json[];
  const changeWith = (isEncrypted: boolean): string | undefined =>
    encryptionChange(deployed.patches, [...ownVolumes(isEncrypted, localPathGiB), ...patches]);
  const change = changeWith(diskEncryption);
  if (change === undefined) return [];
  const path = `${entry}.diskEncryption`;
  const cause =
    changeWith(!diskEncryption) === undefined
      ? { path, ...(diskEncryption ? removalFix(path) : settingFix(path, true)) }
      : {
          path: "talosPatches",
          ...editFix(`restore the encryption of ${name} in hybrid:talosPatches`),
        };
  return [
    refusedChange("nodes[].diskEncryption", { ...cause, found: `${name} ${change}`, node: name }),
  ];
}

const machineRules = {
  mac: "nodes[].machine.mac",
  disk: "nodes[].machine.disk.wwid",
  diskGiB: "nodes[].machine.disk.sizeGiB",
  dataDisk: "nodes[].machine.dataDisk.wwid",
  volumesGiB: "nodes[].machine.volumesGiB",
} as const;

function otherMachine(
  { name, machine }: HomeNodeSettings,
  deployed: DeployedVm,
  entry: string,
): readonly RefusedChange[] {
  const finding = { node: name, ...editFix(`restore the entry of ${name}`) };
  const old = deployed.machine;
  if (machine === undefined || old === undefined) {
    const found = old
      ? `${name} is a machine of your own, got a VM`
      : `${name} is a VM, got 'machine'`;
    return [refusedChange("nodes[].machine", { ...finding, path: `${entry}.machine`, found })];
  }
  const wanted = machineKeysOf(machine);
  return (Object.keys(machineRules) as (keyof MachineKeys)[])
    .filter((key) => old[key] !== wanted[key])
    .map((key) => {
      const path = machineRules[key].replace("nodes[]", entry).replace(".wwid", "");
      const found = `${name} has ${old[key]}, got ${wanted[key]}`;
      return refusedChange(machineRules[key], { ...finding, path, found });
    });
}

function changesOfNode(
  node: NodeSettings,
  deployed: DeployedNode,
  entry: string,
  { sites, talosPatches }: Settings,
): readonly RefusedChange[] {
  const changed = (key: RefusedKey, ...values: [Value, Value]): readonly RefusedChange[] =>
    ifChanged(key, entry, deployed, values);
  const common = [
    ...changed("nodes[].role", deployed.role, node.role),
    ...changed("nodes[].localPathGiB", deployed.localPathGiB, node.localPathGiB),
    ...otherEncryption(node, deployed, entry, talosPatches),
  ];
  if (node.site === "vps" && deployed.site === "vps") {
    return [
      ...common,
      ...smallerDisk(node, deployed, entry),
      ...otherPrimaryIp(node, deployed, entry),
    ];
  }
  if (node.site === "home" && deployed.site === "home") {
    if (node.machine !== undefined || deployed.machine !== undefined) {
      const address = changed("nodes[].address", deployed.address, node.address);
      return [...common, ...address, ...otherMachine(node, deployed, entry)];
    }
    return [
      ...common,
      ...changed("nodes[].address", deployed.address, node.address),
      ...changed("nodes[].vmId", deployed.vmId, node.vmId),
      ...changed("nodes[].systemDiskGiB", deployed.systemDiskGiB, node.systemDiskGiB),
      ...otherHost(node, deployed, entry, sites),
      ...otherGpu(node, deployed, entry),
    ];
  }
  // The other keys of the entry belong to the new site.
  const fix = editFix(`restore the entry of ${node.name}`);
  return changed("nodes[].site", deployed.site, node.site).map((change) => ({ ...change, ...fix }));
}

/** Pulumi creates a new node before it deletes a removed one, so they cannot share an id or an address. */
function takenOver(
  node: NodeSettings,
  removed: readonly DeployedNode[],
  entry: string,
): readonly RefusedChange[] {
  const address = node.site === "home" ? node.address : node.primaryIpv4?.address;
  const hasId = (old: DeployedNode): boolean => isVm(old) && isVm(node) && old.vmId === node.vmId;
  const old = removed.find((removedNode) => removedNode.address === address || hasId(removedNode));
  if (old === undefined) return [];
  const path = `${entry}.name`;
  const found = `${old.name} still has the ${hasId(old) ? "VM id" : "address"} of this entry, got ${formatValue(node.name)}, which needs another one, because a run removes ${old.name} last`;
  return [refusedChange("nodes[].name", { path, found, ...settingFix(path, old.name) })];
}

/** Changes of `hybrid:nodes` that a running server or VM cannot take. */
export function nodeChanges(
  settings: Settings,
  deployed: readonly DeployedNode[],
): readonly RefusedChange[] {
  const { nodes } = settings;
  const removed = deployed.filter(({ name }) => !nodes.some((node) => node.name === name));
  return nodes.flatMap((node, index) => {
    const own = deployed.find(({ name }) => name === node.name);
    const entry = `nodes[${index}]`;
    return own === undefined
      ? takenOver(node, removed, entry)
      : changesOfNode(node, own, entry, settings);
  });
}

/** Changes of `sites.home.proxmox` that the running VMs cannot take. */
export function homeChanges(
  { nodes, sites }: Settings,
  deployed: readonly DeployedNode[],
): readonly RefusedChange[] {
  const wanted = sites.home.proxmox;
  const vms = deployed.filter(isVm).filter(({ name }) => nodes.some((node) => node.name === name));
  const changed = (
    key: "bridge" | "diskDatastore" | "node" | "vlanId",
    valueOf: (vm: DeployedVm) => Value,
    affected = vms,
  ): readonly RefusedChange[] => {
    const differing = affected.filter((vm) => valueOf(vm) !== wanted[key]);
    const [first] = differing;
    if (first === undefined) return [];
    const path = `sites.home.proxmox.${key}` as const;
    const names = differing.map(({ name }) => name).join(", ");
    const isStarted = affected.some((vm) => valueOf(vm) !== valueOf(first));
    return [
      refusedChange(path, {
        path,
        found: `${names} ${differing.length === 1 ? "has" : "have"} ${formatValue(valueOf(first))}, got ${formatValue(wanted[key])}`,
        ...(isStarted ? textFix(`finish these steps for ${names}`) : restore(path, valueOf(first))),
        node: first.name,
      }),
    ];
  };
  const moving = vms.filter((vm) => vm.bridge !== wanted.bridge || vm.vlanId !== wanted.vlanId);
  // One VM may follow the others, which also reverts a change by hand.
  const followsOthers = moving.length === 1 && vms.length > 1;
  const onDefaultHost = vms.filter(({ name }) =>
    nodes.some(
      (node) =>
        node.name === name && isVm(node) && node.host === undefined && !isHaManaged(node, wanted),
    ),
  );
  return [
    ...changed("node", (vm) => hostFor(wanted.node, vm), onDefaultHost),
    ...(followsOthers ? [] : changed("bridge", ({ bridge }) => bridge)),
    ...(followsOthers ? [] : changed("vlanId", ({ vlanId }) => vlanId)),
    ...changed("diskDatastore", ({ diskDatastore }) => diskDatastore ?? wanted.diskDatastore),
  ];
}

/** Claims without a node have the class of the first home node that can have volumes, and a claim keeps its class. */
export function homeClassChanges(settings: Settings, deployed?: string): readonly RefusedChange[] {
  const wanted = volumeClassOf(settings, "home");
  const keeper = volumeNodesAtHome(settings).find(
    ({ name }) => volumeClassOf(settings, "home", name) === deployed,
  );
  if (deployed === wanted || keeper === undefined) return [];
  const found = `the volumes at home have the StorageClass ${deployed ?? ""}, got ${wanted}, that of the first node at home`;
  const fix = editFix(`list ${keeper.name ?? ""} before the other home nodes that run workloads`);
  return [refusedChange("nodes[].machine", { path: "nodes", found, ...fix })];
}
