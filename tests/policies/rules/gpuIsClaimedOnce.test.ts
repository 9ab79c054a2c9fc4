import { currentStack, setCurrentStack } from "../../../policies/engine/currentStack";
import { gpuIsClaimedOnce } from "../../../policies/rules/placement/gpuIsClaimedOnce";
import { type Subject, unknown, urnOf, violationsOf } from "../../support/violationsOf";
import { describeRule } from "../ruleTable";
import { node, nodeOf } from "../subjects";

const vm = (name: string, ...hostpcis: readonly unknown[]): Subject => ({
  type: "proxmoxve:index/vmLegacy:VmLegacy",
  name,
  inputs: { hostpcis, nodeName: "atlas" },
});
const gpu = { device: "hostpci0", mapping: "gpu" };
const schematic: Subject = {
  type: "talos:imageFactory/schematic:Schematic",
  name: "gpu",
  inputs: { schematic: "- siderolabs/nvidia-container-toolkit-production" },
};
const mapping = (name: string, path: string): Subject => ({
  type: "proxmoxve:hardware/mapping/pci:Pci",
  name,
  inputs: { name, maps: [{ node: "atlas", path }] },
});

const ofNode = (role: string, name = "a"): readonly Subject[] => [
  node(name, { site: "home", role }),
  { ...vm("a", gpu), parent: nodeOf(name) },
];

it.each([
  { deployed: [], violations: 1, unchecked: 0 },
  { deployed: ["a"], violations: 1, unchecked: 0 },
  { deployed: ["a", "b"], violations: 0, unchecked: 0 },
  { deployed: undefined, violations: 0, unchecked: 1 },
])(
  "has $violations violations for one device in nodes without `gpu`, with $deployed deployed",
  async ({ deployed, violations, unchecked }) => {
    const stack = currentStack();
    const state = deployed?.map((name) => ({ urn: urnOf(vm(name)), type: vm(name).type }));
    setCurrentStack({ ...stack, deployed: () => state });
    const vms = ["a", "b"].map((name) => ({
      ...vm(name, gpu),
      parent: nodeOf(name),
      ignoreChanges: ["hostpcis"],
    }));
    const verdict = await violationsOf(gpuIsClaimedOnce, vms);
    setCurrentStack(stack);
    expect([verdict.violations.length, verdict.unchecked.length]).toEqual([violations, unchecked]);
  },
);

describeRule(gpuIsClaimedOnce, {
  accepts: [
    { of: "VMs without devices", resources: [vm("a"), vm("b")] },
    {
      of: "a card for one worker",
      resources: [...ofNode("worker"), schematic, vm("b")],
    },
    {
      of: "a card that was added by hand to a control plane",
      resources: [
        node("a", { site: "home", role: "controlplane" }),
        { ...vm("a", gpu), parent: nodeOf("a"), ignoreChanges: ["hostpcis"] },
      ],
    },
    {
      of: "a disk controller of a VM that is no node",
      resources: [vm("nas", { mapping: "sata" })],
    },
    {
      of: "mediated devices of one card",
      resources: ["a", "b"].map((name) => vm(name, { ...gpu, mdev: "nvidia-63" })),
    },
    {
      of: "one mapping on two hosts",
      resources: [vm("a", gpu), { ...vm("b"), inputs: { nodeName: "borg", hostpcis: [gpu] } }],
    },
    {
      of: "a mapping with a card for each VM",
      resources: [
        {
          ...mapping("gpu", ""),
          inputs: {
            name: "gpu",
            maps: ["01:00", "02:00"].map((path) => ({ node: "atlas", path })),
          },
        },
        vm("a", gpu),
        vm("b", gpu),
      ],
    },
    { of: "two cards", resources: [schematic, vm("a", gpu), vm("b", { id: "0000:02:00" })] },
    {
      of: "two functions of one card for one VM",
      resources: [schematic, vm("a", { id: "0000:01:00.0" }, { id: "0000:01:00.1" })],
    },
    {
      of: "cards at one address of two hosts",
      resources: [
        schematic,
        vm("a", { id: "0000:01:00" }),
        { ...vm("b"), inputs: { nodeName: "borg", hostpcis: [{ id: "0000:01:00" }] } },
      ],
    },
    { of: "two mappings", resources: [mapping("a", "0000:01:00"), mapping("b", "0000:02:00")] },
  ],
  reports: [
    {
      of: "one card for two VMs",
      resources: [schematic, vm("a", gpu), vm("b", gpu)],
      findings: ["VM 'b': uses device gpu, as 'a' does, expected a device of its own"],
    },
    {
      of: "one card by address for two VMs",
      resources: [schematic, vm("a", { id: "0000:01:00" }), vm("b", { id: "0000:01:00" })],
      findings: ["VM 'b': uses device 0000:01:00, as 'a' does, expected a device of its own"],
    },
    {
      of: "one card by its mapping and by another writing of its address",
      resources: [
        mapping("gpu", "0000:01:00"),
        schematic,
        vm("a", gpu),
        vm("b", { id: "01:00.0" }),
      ],
      findings: ["VM 'b': uses device 01:00.0, as 'a' does, expected a device of its own"],
    },
    {
      of: "a control plane with a card",
      resources: [...ofNode("controlplane", "other-name"), schematic],
      findings: ["VM 'a': uses device gpu as controlplane, expected role worker"],
    },
    {
      of: "a card without the container toolkit",
      resources: ofNode("worker"),
      findings: [
        "VM 'a': uses device gpu, and no schematic has the container toolkit, expected siderolabs/nvidia-container-toolkit-*",
      ],
    },
    {
      of: "two mappings of one card",
      resources: [mapping("a", "0000:01:00"), mapping("b", "0000:01:00")],
      findings: [
        "mapping 'b': leads to atlas 0000:01:00, as 'a' does, expected a device of its own",
      ],
    },
  ],
  leavesUnchecked: [{ of: "unknown devices", resources: [vm("a", unknown)] }],
});
