import { parseDocument } from "yaml";
import { parsePath } from "../../../config/problems/problem";
import { HetznerCloud } from "../../../simulation/hetzner/cloud";
import { protectPrimaryIp } from "../../../simulation/hetzner/primaryIps";
import { powerOff } from "../../../simulation/hetzner/serverActions";
import { Faults } from "../../../simulation/faults";
import { ProxmoxCluster } from "../../../simulation/proxmox/cluster";
import { atlas, homeNetworksSetting, hostsSetting } from "../../../simulation/proxmox/home";
import { startVm, stopVm } from "../../../simulation/proxmox/vmPower";
import { getVm } from "../../../simulation/proxmox/vms";
import { changeSetting } from "../../../simulation/settings";
import type { Cluster } from "../grounds/cluster/cluster";
import { type Declaration, ownerTools } from "../harness/declaration";
import type { DrillContext } from "../harness/drill";
import { Terminal } from "../grounds/cluster/terminal";
import { converge } from "../grounds/cluster/convergence";
import { messageOf } from "../../../base/messageOf";
import { replaceNode } from "./replacements.drill";

const vps = "lab-vps-cp-1";
const vmIds = { "lab-pve-cp-0": 2_101, "lab-pve-worker-0": 2_201, "lab-pve-gpu-0": 2_202 } as const;
const newHost = "borealis";

/** A deployed cluster whose stack file the steps edit. */
class Operator {
  #stackFile: string;

  public constructor(
    public readonly context: DrillContext,
    public readonly cluster: Cluster,
    public readonly terminal: Terminal,
  ) {
    this.#stackFile = context.stage.stackFile;
  }

  /** Sets or removes values by their path. @returns a function that reverts the edit */
  public edit(values: Readonly<Record<string, unknown>>): () => void {
    const before = this.#stackFile;
    const document = parseDocument(before);
    for (const [path, value] of Object.entries(values)) {
      const keys = ["config", ...parsePath(`hybrid:${path}`)];
      if (value === undefined) document.deleteIn(keys);
      else document.setIn(keys, value);
    }
    const write = (text: string): void => {
      this.#stackFile = text;
      this.context.stage.lab.configure(text);
    };
    write(document.toString());
    return () => {
      write(before);
    };
  }

  /** Checks the exit code of a command, and that its output has each text. */
  public expect(
    what: string,
    { code, output }: { readonly code: number | null; readonly output: string },
    succeeds: boolean,
    ...texts: readonly string[]
  ): void {
    const isAsExpected = (code === 0) === succeeds && texts.every((text) => output.includes(text));
    this.context.check(what, isAsExpected ? "" : output, "");
  }

  public async replace(NODE: string): Promise<void> {
    const failure = await replaceNode(this.terminal, { NODE });
    if (failure !== "") throw new Error(failure);
  }

  public machineIds(): readonly string[] {
    return this.cluster.named().map((node) => this.cluster.machine(node).id);
  }
}

async function refusals(operator: Operator): Promise<void> {
  const { lab } = operator.context.stage;
  const outputNames = async (): Promise<unknown> => Object.keys(await lab.outputs());
  const atVendors = (): unknown => [
    new HetznerCloud(lab.world).all("server"),
    new HetznerCloud(lab.world).all("firewall"),
    new ProxmoxCluster(lab.world).all("vm"),
  ];
  const before = [atVendors(), await outputNames()];
  const revert = operator.edit({
    "nodes[0].serverType": "ccx13",
    "nodes[3]": {
      name: "other",
      site: "home",
      role: "worker",
      address: "127.20.1.13",
      vmId: 2_203,
      cores: 8,
      memoryMiB: 16_384,
      localPathGiB: 40,
    },
    "sites.home.proxmox.vlanId": 20,
    "sites.home.proxmox.node": newHost,
    // Not refused, and the first change of a run.
    "network.adminCidrs[1]": "198.51.100.8/32",
  });
  const texts = [
    "has 4 problems",
    "nodes.md#another-bridge-or-vlan",
    "has a disk of 160 GB",
    "#remove-a-node",
  ];
  operator.expect("an update without a preview is refused", await lab.upAgain(), false, ...texts);
  operator.context.check("it has changed nothing", [atVendors(), await outputNames()], before);
  revert();
}

async function switchedOff(operator: Operator): Promise<void> {
  const { lab } = operator.context.stage;
  const [hetzner, proxmox] = [new HetznerCloud(lab.world), new ProxmoxCluster(lab.world)];
  const faults = new Faults(lab.world);
  powerOff(hetzner, hetzner.all("server").find(({ name }) => name === vps)?.id ?? 0);
  const fault = faults.inject({
    vendor: "proxmox",
    operation: "list_vms",
    kind: "timeout",
    times: "until removed",
  });
  const off = `${vps}: the server is switched off`;
  const unknown = "hybrid:sites.home: cannot check";
  operator.expect(
    "an update names the server, also without Proxmox",
    await lab.upAgain(),
    true,
    off,
    unknown,
  );
  faults.remove(fault);
  await operator.terminal.run("change-rules#power-on", { NODE: vps });
  stopVm(proxmox, vmIds["lab-pve-gpu-0"]);
  const preview = await lab.pulumi(["preview"]);
  operator.expect("a preview names the VM", preview, true, "lab-pve-gpu-0: the VM is switched off");
  operator.context.check("it no longer names the server", preview.output.includes(off), false);
  startVm(proxmox, vmIds["lab-pve-gpu-0"]);
  await operator.context.stage.cluster();
}

async function nodeByNode(operator: Operator): Promise<void> {
  operator.edit({ "sites.home.nameservers[1]": "127.20.1.252" });
  const result = await operator.context.stage.lab.upAgain();
  operator.expect("a change of all machine configs at home succeeds", result, true);
  const waits = /lab-pve-(worker|gpu)-0: waiting for the change of lab-pve-(worker|gpu)-0/;
  operator.context.check("one worker waits for the other", waits.test(result.output), true);
}

async function otherVlan(operator: Operator): Promise<void> {
  const { context, terminal } = operator;
  const { world } = context.stage.lab;
  const before = operator.machineIds();
  const status = (NODE: string) => async () =>
    /(Not)?Ready/.exec(await terminal.run("change-rules#look", { NODE }))?.[0];
  for (const [index, [node, vmId]] of Object.entries(vmIds).entries()) {
    const { macAddress } = getVm(new ProxmoxCluster(world), vmId);
    const NET0 = `virtio=${macAddress},bridge=vmbr0,tag=20`;
    await terminal.run("change-rules#set-network", { VM_ID: `${vmId}`, NET0 });
    if (index === 0) {
      await context.eventually("a VLAN without the network cuts it off", "NotReady", status(node));
      changeSetting(world, homeNetworksSetting, [{ bridge: "vmbr0", vlanId: 20 }]);
    }
    await context.eventually(`${node} is ready`, "Ready", status(node));
  }
  operator.edit({ "sites.home.proxmox.vlanId": 20 });
  await terminal.run("change-rules#refresh", {}, "yes\n");
  context.check("no machine is new", operator.machineIds(), before);
}

async function otherAddress(operator: Operator): Promise<void> {
  const { context, cluster } = operator;
  operator.edit({
    "nodes[2].address": "127.20.1.2",
    "nodes[3].address": "127.20.1.21",
    "nodes[3].systemDiskGiB": 100,
    "sites.home.proxmox.vlanId": 30,
  });
  await operator.replace("lab-pve-cp-0");
  await operator.replace("lab-pve-worker-0");
  const hosts = ["lab-pve-cp-0", "lab-pve-worker-0"].map(
    (node) => cluster.machine(node).addresses[0]?.split(".")[3],
  );
  context.check("both VMs have their new address", hosts, ["2", "21"]);
  changeSetting(context.stage.lab.world, homeNetworksSetting, [{ bridge: "vmbr0", vlanId: 30 }]);
  await converge(context);
}

async function otherHost(operator: Operator): Promise<void> {
  const { context, cluster, terminal } = operator;
  const { lab } = context.stage;
  changeSetting(lab.world, hostsSetting, [atlas, { ...atlas, name: newHost }]);
  const before = operator.machineIds();
  for (const NODE of ["lab-pve-cp-0", "lab-pve-worker-0"] as const) {
    await terminal.run("change-rules#migrate", {
      NODE,
      VM_ID: `${vmIds[NODE]}`,
      NEW_HOST: newHost,
    });
  }
  const warning = `lab-pve-worker-0: the VM is on ${newHost}`;
  operator.expect("an update with a refresh warns", await lab.upAgain("--refresh"), true, warning);
  context.check("it replaces no migrated VM", operator.machineIds(), before);
  operator.edit({ "sites.home.proxmox.node": newHost, "nodes[4].gpu.allowReboot": true });
  await operator.replace("lab-pve-gpu-0");
  const end = await terminal.run("change-rules#new-host", {}, "yes\n").catch(messageOf);
  const isWaiting = /exit code 1\n[^]*\nmain: deployed\n/.test(end);
  context.check("'hybrid up' deploys, and reports the waiting pod", isWaiting || end, true);
  await terminal.run("change-rules#restart-csi");
  const hosts = Object.keys(vmIds).map((node) => cluster.machine(node).location);
  context.check("all VMs are on the new host", hosts, [newHost, newHost, newHost]);
}

async function smallerDisk(operator: Operator): Promise<void> {
  const { lab } = operator.context.stage;
  operator.edit({ "nodes[1].serverType": "ccx13" });
  await operator.replace(vps);
  const server = new HetznerCloud(lab.world).all("server").find(({ name }) => name === vps);
  operator.context.check("the new server has the smaller disk", server?.primaryDiskGiB, 80);
  await converge(operator.context);
}

/** Makes an edit that removes protected resources, and runs the command of its refusal. */
async function remove(
  operator: Operator,
  values: Readonly<Record<string, unknown>>,
): Promise<void> {
  const { lab } = operator.context.stage;
  operator.edit(values);
  const refusal = await lab.upAgain();
  operator.expect("the removal is refused", refusal, false, "pulumi state unprotect --stack main");
  const urns = [...refusal.output.matchAll(/'(urn:\S+)'/g)].map(([, urn = ""]) => urn);
  await lab.pulumi(["state", "unprotect", "--yes", ...urns]);
  await converge(operator.context);
}

async function workersOnVps(operator: Operator): Promise<void> {
  const { context } = operator;
  const { lab } = context.stage;
  const names = ["lab-vps-worker-0", "lab-vps-worker-1"];
  const each = (values: object): Record<string, object> =>
    Object.fromEntries(
      names.map((name, index) => [
        `nodes[${5 + index}]`,
        { name, site: "vps", role: "worker", ...values },
      ]),
    );
  operator.edit({
    ...each({ serverType: "cpx21" }),
    policy: { budget: { totalEuros: 999, vpsEuros: 999 } },
  });
  operator.expect("two workers are added", await lab.upAgain(), true);
  await context.stage.cluster();
  operator.edit(each({ serverType: "cpx31" }));
  const waits = "waiting for the change of lab-vps-worker-";
  operator.expect("they get their new type one at a time", await lab.upAgain(), true, waits);
  operator.edit(each({ serverType: "cpx31", role: "controlplane" }));
  operator.expect("another role is refused", await lab.upAgain(), false, "another name");
  const hetzner = new HetznerCloud(lab.world);
  for (const { id, name } of hetzner.all("primary_ip")) {
    if (names.includes(name)) protectPrimaryIp(hetzner, id, false);
  }
  await remove(operator, { "nodes[5].name": "lab-vps-cp-2", "nodes[6].name": "lab-vps-cp-3" });
  context.check("both are etcd members", operator.cluster.etcd().members.length, 5);
}

async function removals(operator: Operator): Promise<void> {
  await remove(operator, { "inference.gpuStack": "gpu-operator" });
  await remove(operator, {
    inference: {},
    "nodes[4].name": "lab-pve-worker-1",
    "nodes[4].vmId": 2_203,
    "nodes[4].address": "127.20.1.13",
    "nodes[4].gpu": undefined,
  });
}

const steps: Readonly<Record<string, (operator: Operator) => Promise<void>>> = {
  "refused changes": refusals,
  "a server and a VM are off": switchedOff,
  "a change node by node": nodeByNode,
  "another VLAN": otherVlan,
  "other addresses": otherAddress,
  "a server type with a smaller disk": smallerDisk,
  "workers on VPS": workersOnVps,
  // From here on, the model server is pending: its volume stays on the old host.
  "another Proxmox host": otherHost,
  "removals of protected resources": removals,
};

export const changeRules: Declaration = {
  name: "change-rules",
  description: "refused changes change nothing, and the steps of their messages lead to the goal",
  tools: [...ownerTools, "etcdctl"],
  run: async (context) => {
    const cluster = await context.step("every pod is ready", () => context.stage.cluster());
    const operator = new Operator(context, cluster, await Terminal.open(context));
    for (const [name, step] of Object.entries(steps)) {
      await context.step(name, () => step(operator));
    }
  },
};
