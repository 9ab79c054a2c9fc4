import { homeMachinesStayOnTheirHost } from "../../../policies/rules/nodes/homeMachinesStayOnTheirHost";
import { nodesAreNotScripted } from "../../../policies/rules/nodes/nodesAreNotScripted";
import { systemDisksAreNotBackedUp } from "../../../policies/rules/nodes/systemDisksAreNotBackedUp";
import { type Subject, unknown } from "../../support/violationsOf";
import { describeRule } from "../ruleTable";
import { nodeOf, server } from "../subjects";

const ownersVm = (inputs: Readonly<Record<string, unknown>>): Subject => ({
  type: "proxmoxve:index/vmLegacy:VmLegacy",
  name: "vm",
  inputs: { vmId: 2_201, deleteUnreferencedDisksOnDestroy: false, onBoot: true, ...inputs },
});
const vm = (inputs: Readonly<Record<string, unknown>>): Subject => ({
  ...ownersVm(inputs),
  parent: nodeOf("vm"),
});
const highAvailability = (resourceId: string): Subject => ({
  type: "proxmoxve:index/haresourceLegacy:HaresourceLegacy",
  name: "x",
  inputs: { resourceId },
});
const ownHa: Subject = {
  type: "proxmoxve:index/haresource:Haresource",
  name: "vm",
  inputs: { resourceId: "vm:2201" },
  parent: nodeOf("vm"),
};

describeRule(homeMachinesStayOnTheirHost, {
  accepts: [
    { of: "a VM that stays on its host", resources: [vm({})] },
    { of: "the program's high availability of a node", resources: [vm({}), ownHa] },
    {
      of: "high availability of an owner's VM",
      resources: [vm({}), ownersVm({ vmId: 300, onBoot: false }), highAvailability("vm:300")],
    },
  ],
  reports: [
    {
      of: "high availability of a node",
      resources: [vm({}), highAvailability("vm:2201")],
      findings: [
        "'x' (proxmoxve:index/haresourceLegacy:HaresourceLegacy): moves VM 'vm' between hosts, expected no node",
      ],
    },
    {
      of: "the program's high availability of a node with a GPU",
      resources: [vm({ hostpcis: [{ device: "hostpci0", mapping: "gpu" }] }), ownHa],
      findings: [
        "'vm' (proxmoxve:index/haresource:Haresource): moves VM 'vm' between hosts, expected no node",
      ],
    },
    {
      of: "a VM that deletes unreferenced disks and does not start",
      resources: [vm({ deleteUnreferencedDisksOnDestroy: true, onBoot: undefined })],
      findings: [
        "VM 'vm': deleteUnreferencedDisksOnDestroy is true, expected false",
        "VM 'vm': onBoot is nothing, expected true",
      ],
    },
  ],
  leavesUnchecked: [{ of: "an unknown setting", resources: [vm({ onBoot: unknown })] }],
});

const disk = (backup: unknown) => ({ interface: "scsi0", backup });
const backed = (shown: string): string => `VM 'vm': disk scsi0 has backup ${shown}, expected false`;

describeRule(systemDisksAreNotBackedUp, {
  accepts: [
    { of: "disks without backups", resources: [vm({ disks: [disk(false), disk(false)] })] },
    { of: "no disks", resources: [vm({})] },
    { of: "backups of an owner's VM", resources: [ownersVm({ disks: [disk(true)] })] },
  ],
  reports: [
    {
      of: "a disk with backups",
      resources: [vm({ disks: [disk(true)] })],
      findings: [backed("true")],
    },
    {
      of: "a disk without the setting, which Proxmox backs up",
      resources: [vm({ disks: [disk(false), disk(undefined)] })],
      findings: [backed("nothing")],
    },
  ],
  leavesUnchecked: [
    {
      of: "an unknown disk beside one with backups",
      resources: [vm({ disks: [unknown, disk(true)] })],
      findings: [backed("true")],
    },
  ],
});

const vmType = "proxmoxve:index/vmLegacy:VmLegacy";

describeRule(nodesAreNotScripted, {
  accepts: [
    { of: "a server without keys", resources: [server("a"), server("b", { sshKeys: [] })] },
    { of: "a VM with only an address", resources: [vm({ initialization: { ipConfigs: [] } })] },
    {
      of: "keys, logins and commands for an owner's machines",
      resources: [
        { type: "hcloud:index/sshKey:SshKey", name: "me", inputs: {} },
        { ...server("bastion", { sshKeys: ["me"] }), parent: { type: "a:b:C", name: "c" } },
        ownersVm({ initialization: { userDataFileId: "f" } }),
        { type: "command:remote:Command", name: "x", inputs: {} },
      ],
    },
  ],
  reports: [
    {
      of: "a server with keys",
      resources: [server("a", { sshKeys: ["me"] })],
      findings: ["'a' (hcloud:index/server:Server): has sshKeys, expected none"],
    },
    ...["userAccount", "userDataFileId", "vendorDataFileId"].map((key) => ({
      of: `a VM with ${key}`,
      resources: [vm({ initialization: { [key]: key === "userAccount" ? { keys: ["k"] } : "f" } })],
      findings: [`'vm' (${vmType}): has initialization.${key}, expected none`],
    })),
  ],
  leavesUnchecked: [{ of: "unknown keys", resources: [server("a", { sshKeys: unknown })] }],
});
