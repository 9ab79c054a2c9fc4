import { serversAreAsAgreed } from "../../../policies/rules/nodes/serversAreAsAgreed";
import { serversBootWithoutUserData } from "../../../policies/rules/nodes/serversBootWithoutUserData";
import { serversKeepTheirMachine } from "../../../policies/rules/nodes/serversKeepTheirMachine";
import { type Subject, unknown } from "../../support/violationsOf";
import { describeRule } from "../ruleTable";
import { node, server } from "../subjects";

const kept = { deleteProtection: true, rebuildProtection: true };
const one = (inputs: object): readonly Subject[] => [
  server("a", { serverType: "cpx31", location: "hil", ...kept, ...inputs }),
];
/** A server of the owner that is no node. */
const bastion = (inputs: Readonly<Record<string, unknown>> = {}): Subject => ({
  type: "hcloud:index/server:Server",
  name: "bastion",
  inputs,
});

describeRule(serversAreAsAgreed, {
  accepts: [
    { of: "every type, location and number", resources: [...one({}), server("b", kept)] },
    { of: "a program without servers", resources: [] },
    { of: "an unprotected server that is no node", resources: [bastion()] },
    {
      of: "an unprotected worker",
      resources: [server("a", { labels: { "hybrid.cluster/role": "worker" } })],
    },
    {
      of: "configured values",
      resources: one({ serverType: "cpx41", location: "ash", backups: true }),
      config: { serverTypes: ["cpx41"], locations: ["ash"], servers: 1, backups: true },
    },
  ],
  reports: [
    ...[
      {
        config: { serverTypes: ["cpx31", "cpx41"] },
        input: { serverType: "ccx13" },
        found: 'serverType is "ccx13", expected cpx31 or cpx41',
      },
      {
        config: { locations: ["hil", "ash"] },
        input: { location: "fsn1" },
        found: 'location is "fsn1", expected hil or ash',
      },
      {
        config: { backups: true },
        input: { backups: false },
        found: "backups is false, expected true",
      },
      {
        config: {},
        input: { deleteProtection: false },
        found: "deleteProtection is false, expected true",
      },
      {
        config: {},
        input: { rebuildProtection: false },
        found: "rebuildProtection is false, expected true",
      },
    ].map(({ config, input, found }) => ({
      of: found,
      resources: one(input),
      config,
      findings: [`server 'a': ${found}`],
    })),
    {
      of: "another number than the configured one",
      resources: one({}),
      config: { servers: 2 },
      findings: ["Hetzner servers: are 1, expected 2"],
    },
  ],
  leavesUnchecked: [
    {
      of: "an unknown type",
      resources: one({ serverType: unknown }),
      config: { serverTypes: ["cpx31"] },
    },
  ],
});

const ignoring = ["image", "userData", "sshKeys"];
const machine = (overrides: Partial<Subject>, role: unknown = "controlplane"): Subject => ({
  ...server("a", { labels: { "hybrid.cluster/role": role } }),
  protect: true,
  ignoreChanges: ignoring,
  ...overrides,
});
const homeVm = (protect: boolean): Subject => ({
  type: "proxmoxve:index/vmLegacy:VmLegacy",
  name: "home-0",
  inputs: {},
  protect,
  parent: node("home-0"),
});

describeRule(serversKeepTheirMachine, {
  accepts: [
    { of: "a protected control plane", resources: [machine({})] },
    { of: "an unprotected worker", resources: [machine({ protect: false }, "worker")] },
    { of: "further ignored inputs", resources: [machine({ ignoreChanges: [...ignoring, "iso"] })] },
    { of: "a server that is no node", resources: [bastion()] },
    {
      of: "a protected control plane at home, and an unprotected worker",
      resources: [
        node("home-0", { site: "home" }),
        homeVm(true),
        node("w", { site: "home", role: "worker" }),
        { ...homeVm(false), name: "w", parent: node("w") },
      ],
    },
  ],
  reports: [
    {
      of: "an unprotected control plane on a VPS",
      resources: [machine({ protect: false })],
      findings: ["server 'a': is a control plane that can be deleted, expected protect: true"],
    },
    {
      of: "an unprotected control plane at home",
      resources: [node("home-0", { site: "home" }), homeVm(false)],
      findings: ["VM 'home-0': is a control plane that can be deleted, expected protect: true"],
    },
    ...[[], ["image"], ["image", "userData"]].map((ignoreChanges) => ({
      of: `a server that ignores ${ignoreChanges.join(" and ") || "nothing"}`,
      resources: [machine({ ignoreChanges })],
      findings: [
        `server 'a': is replaced when ${ignoring.filter((input) => !ignoreChanges.includes(input)).join(", ")} changes, expected ignoreChanges for each`,
      ],
    })),
  ],
  leavesUnchecked: [{ of: "an unknown role", resources: [machine({}, unknown)] }],
});

describeRule(serversBootWithoutUserData, {
  accepts: [
    { of: "no user data", resources: [server("a")] },
    { of: "empty user data", resources: [server("a", { userData: "" })] },
    { of: "cloud-init of a server that is no node", resources: [bastion({ userData: "#c" })] },
  ],
  reports: [
    {
      of: "a machine config in user data, without its text",
      resources: [server("a", { userData: "machine: { token: abc }" })],
      findings: ["server 'a': has user data (\"string\"), expected none"],
    },
  ],
  leavesUnchecked: [{ of: "unknown user data", resources: [server("a", { userData: unknown })] }],
});
