import { type JsonObject, objectAt, objectsAt, textAt } from "../../../base/json";
import { Faults } from "../../../simulation/faults";
import { networkSettings } from "../../../simulation/network/network";
import { Outages } from "../../../simulation/outages";
import { changeSetting } from "../../../simulation/settings";
import { TalosFaults } from "../../../simulation/talos/faults";
import { homeAddress } from "../grounds/cluster/drillLab";
import { entryOf } from "./shapes/observation";
import { type Declaration, ownerTools } from "../harness/declaration";
import type { DrillContext } from "../harness/drill";
import { app, type Config, example, nodesOf, Growth } from "./growth";

const hostKey = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAINdamAGCsQq31Uv+08lkBzoO4XLz2qYjJa8CGmj3B1Ea";

const withNodes = (config: Config, ...nodes: readonly JsonObject[]): Config => ({
  ...config,
  "hybrid:nodes": [...nodes],
});
const withApps = (config: Config, ...apps: readonly JsonObject[]): Config => ({
  ...config,
  "hybrid:apps": [...apps],
});
const marked = (node: JsonObject): JsonObject => ({ ...node, quorumMember: true });

/** Returns a check that the secrets and the volumes of now are still there. */
async function remember(context: DrillContext, growth: Growth): Promise<() => Promise<void>> {
  const look = async () => ({
    secret: await growth.secretOf("notes", "program"),
    volume: await growth.volumeOf("notes", "data"),
    unsealKey: await growth.secretOf("vault", "vault-start"),
    vaultVolume: await growth.volumeOf("vault", "data-openbao-0"),
    vaultNode: (await growth.vaultNodes())[0],
  });
  const before = await look();
  return async () => {
    context.check("the secrets and the volumes of the first day", await look(), before);
  };
}

async function checkVault(context: DrillContext, growth: Growth, nodes: string): Promise<void> {
  context.check("the nodes of Vault", (await growth.vaultNodes()).toSorted().join(" "), nodes);
}

const hybrid = (): Config => withApps(example("hybrid"), app("notes", "vps"), app("wiki", "home"));

export const grow: Declaration = {
  name: "grow",
  description: "one VPS becomes the hybrid cluster, with the secrets and volumes of its first day",
  tools: ownerTools,
  run: async (context) => {
    const growth = await Growth.of(context, withApps(example("one-vps"), app("notes", "vps")));
    const checkData = await remember(context, growth);
    const [first = {}, second = {}, ...atHome] = nodesOf(hybrid());
    await context.step("unsafe ways are refused", async () => {
      const third = { ...second, name: "vps-2", localPathGiB: 0 };
      const vps = withApps(example("one-vps"), app("notes", "vps"));
      growth.edit(withNodes(vps, marked(second), first, third));
      await growth.isRefused(
        "a new node as the API endpoint, and as the only node of Vault",
        "got the new vps-1 as the API endpoint",
        "the data of Vault is on vps-0",
      );
    });
    await context.step("the growth fails between the two joins", async () => {
      const faults = new Faults(context.stage.lab.world);
      const soldOut = { operation: "create_server", kind: "stockExhausted" } as const;
      const fault = faults.inject({ vendor: "hetzner", ...soldOut, times: "until removed" });
      // The deploy key is a stack output that waits for the nodes, so the run writes no output.
      const config = {
        ...hybrid(),
        "hybrid:gitops": { url: "ssh://git@127.0.0.1/cluster.git", hostKey },
      };
      growth.edit(withNodes(config, first, ...atHome, second));
      await growth.fails(["home-0", "vps-0"]);
      faults.remove(fault);
      const outputs = (await context.stage.lab.outputs()) as JsonObject;
      context.check("the output lacks the new nodes", objectsAt(outputs, "nodes").length, 1);
    });
    await context.step("the old stack file is refused", async () => {
      growth.edit(withApps(example("one-vps"), app("notes", "vps")));
      await growth.unprotect(await growth.isRefused("one VPS again", "restore the nodes at home"));
      await growth.isRefused("also without the protections", "home-0 is an etcd member");
    });
    await context.step("one node becomes four", async () => {
      growth.edit(withNodes(hybrid(), first, second, ...atHome));
      await growth.update();
      await checkVault(context, growth, "home-1 vps-0 vps-1");
      await checkData();
    });
    await context.step("the way back is refused", async () => {
      growth.edit(withApps(example("one-vps"), app("notes", "vps")));
      await growth.isRefused("one node again", "Vault cannot go back to one node");
      growth.edit(hybrid());
    });
    await growth.finish();
  },
};

export const shrink: Declaration = {
  name: "shrink",
  description: "home is lost for good: the cluster continues on three VPS, and never calls Proxmox",
  tools: ownerTools,
  follows: "grow",
  run: async (context) => {
    const growth = await Growth.of(context, hybrid());
    const checkData = await remember(context, growth);
    const oldVolume = await growth.volumeOf("wiki", "data");
    const values = { OTHER_ADDRESS: growth.cluster.addressOf("vps-0"), APP: "wiki" };
    const { world } = context.stage.lab;
    // The examples allow only this address.
    changeSetting(world, networkSettings.operatorAddress, homeAddress);
    new Outages(world).begin({ kind: "siteCutOff", site: "home" });
    growth.edit(withApps(example("vps"), app("notes", "vps"), app("wiki", "vps")));
    await context.step("the run names the runbook", async () => {
      await growth.run("shrink#forget");
      await growth.unprotect(await growth.isRefused("no home", "nodes.md#continue-without-home"));
    });
    await context.step("home is taken out of the cluster", async () => {
      await growth.vacate("home-1", { responds: false });
      await growth.run("shrink#delete-nodes", { NODES: "home-0 home-1" });
      await growth.run("shrink#delete-claims", values);
      const refusal = await growth.isRefused("an etcd member", "home-0 is an etcd member");
      const [, MEMBER = "none"] = /remove-member (\w+)/.exec(refusal) ?? [];
      const members = await growth.run("shrink#members", values);
      context.check("the refusal names its ID", RegExp(`${MEMBER} +home-0`).test(members), true);
      await growth.run("shrink#remove-member", { ...values, MEMBER });
    });
    await context.step("a third VPS takes its place", async () => {
      await growth.update();
      await checkVault(context, growth, "vps-0 vps-1 vps-2");
      await checkData();
      context.check(
        "the VM at home is untouched",
        growth.cluster.machine("home-0").isPoweredOn,
        true,
      );
      const volumes = await growth.cluster.client().list("v1", "PersistentVolume");
      const phaseOf = (name: string): string =>
        textAt(
          volumes.find(({ metadata }) => metadata.name === name),
          "status",
          "phase",
        );
      context.check("the volume at home is kept", phaseOf(oldVolume), "Released");
      context.check("its successor", phaseOf(await growth.volumeOf("wiki", "data")), "Bound");
    });
    await growth.finish();
  },
};

export const growHome: Declaration = {
  name: "grow-home",
  description: "one VM becomes three and gets a VPS, with the secrets and volumes of its first day",
  dueAfter: "the rules for a change of nodes or sites",
  tools: ownerTools,
  run: async (context) => {
    const { lab } = context.stage;
    const oneVm = withApps(example("one-vm"), app("notes", "home"));
    const withEntry = withApps(example("entry"), app("notes", "home"));
    const vms = nodesOf(withEntry).filter(({ site }) => site === "home");
    const gateway = { ...objectAt(oneVm, "hybrid:gateway"), address: "192.168.1.19" };
    const threeVms = withNodes({ ...oneVm, "hybrid:gateway": gateway }, ...vms);
    const growth = await Growth.of(context, oneVm);
    const checkData = await remember(context, growth);
    const update = async (config: Config, entryNodes: readonly string[]): Promise<void> => {
      growth.edit(config);
      await growth.update();
      await checkVault(context, growth, "home-0 home-1 home-2");
      await checkData();
      const { nodes } = await entryOf(growth.cluster.client());
      context.check("the nodes of the Gateway", nodes, entryNodes);
    };
    const faults = new TalosFaults(lab.world);
    const times = "until removed";
    const withoutDiscovery = ["home-1", "home-2"].map((machine) =>
      faults.inject({ kind: "noDiscovery", machine, times }),
    );
    await context.step("the growth fails between the two joins", async () => {
      const fault = faults.inject({ kind: "maintenanceRefused", machine: "home-2", times });
      growth.edit(threeVms);
      await growth.fails(["home-0", "home-1"]);
      faults.remove(fault);
    });
    await context.step("the old stack file is refused", async () => {
      growth.edit(oneVm);
      await growth.unprotect(await growth.isRefused("one VM again", "restore the entry of home-1"));
      await growth.isRefused("also without the protections", "home-1 is an etcd member");
    });
    await context.step("one VM becomes three, without the discovery service", () =>
      update(threeVms, ["home-0", "home-1", "home-2"]),
    );
    for (const fault of withoutDiscovery) faults.remove(fault);
    await context.step("a VPS becomes the entry", () => update(withEntry, ["vps-0"]));
    await context.step("the way back is refused", async () => {
      growth.edit(threeVms);
      await growth.isRefused("no VPS", "cannot lose its last VPS");
      growth.edit(withEntry);
    });
    await growth.finish();
  },
};
