import { type JsonObject, textAt } from "../../../config/json";
import { networkSettings } from "../../../simulation/network/network";
import { Outages } from "../../../simulation/outages";
import { changeSetting } from "../../../simulation/settings";
import type { Drill, DrillContext } from "../drill";
import { app, type Config, example, nodesOf, Owner } from "./growthOwner";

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
async function remember(context: DrillContext, owner: Owner): Promise<() => Promise<void>> {
  const look = async () => ({
    secret: await owner.secretOf("notes", "program"),
    volume: await owner.volumeOf("notes", "data"),
    unsealKey: await owner.secretOf("vault", "vault-start"),
    vaultVolume: await owner.volumeOf("vault", "data-openbao-0"),
    vaultNode: (await owner.vaultNodes())[0],
  });
  const before = await look();
  return async () => {
    context.check("the secrets and the volumes of the first day", await look(), before);
  };
}

async function checkVault(context: DrillContext, owner: Owner, nodes: string): Promise<void> {
  context.check("the nodes of Vault", (await owner.vaultNodes()).toSorted().join(" "), nodes);
}

const hybrid = (): Config => withApps(example("hybrid"), app("notes", "vps"), app("wiki", "home"));

export const grow: Drill = {
  name: "grow",
  description: "one VPS becomes the hybrid cluster, with the secrets and volumes of its first day",
  run: async (context) => {
    const owner = await Owner.of(context, withApps(example("one-vps"), app("notes", "vps")));
    const checkData = await remember(context, owner);
    const [first = {}, second = {}, ...atHome] = nodesOf(hybrid());
    await context.step("unsafe ways are refused", async () => {
      const third = { ...second, name: "vps-2", localPathGiB: 0 };
      const vps = withApps(example("one-vps"), app("notes", "vps"));
      owner.edit(withNodes(vps, marked(second), first, third));
      await owner.isRefused(
        "a new node as the API endpoint, and as the only node of Vault",
        "got the new vps-1 as the API endpoint",
        "the data of Vault is on vps-0",
      );
    });
    await context.step("one node becomes four", async () => {
      owner.edit(withNodes(hybrid(), first, second, ...atHome));
      await owner.update();
      await checkVault(context, owner, "home-1 vps-0 vps-1");
      await checkData();
    });
    await context.step("the way back is refused", async () => {
      owner.edit(withApps(example("one-vps"), app("notes", "vps")));
      await owner.isRefused("one node again", "Vault cannot go back to one node");
      owner.edit(hybrid());
    });
    await owner.finish();
  },
};

export const shrink: Drill = {
  name: "shrink",
  description: "home is lost for good: the cluster continues on three VPS, and never calls Proxmox",
  run: async (context) => {
    const owner = await Owner.of(context, hybrid());
    const checkData = await remember(context, owner);
    const oldVolume = await owner.volumeOf("wiki", "data");
    const values = { OTHER_ADDRESS: owner.cluster.addressOf("vps-0"), APP: "wiki" };
    const { world } = context.stage.lab;
    // The examples allow only this address.
    changeSetting(world, networkSettings.operatorAddress, "203.0.113.7");
    new Outages(world).begin({ kind: "siteCutOff", site: "home" });
    owner.edit(withApps(example("vps"), app("notes", "vps"), app("wiki", "vps")));
    await context.step("the run names the runbook", async () => {
      await owner.run("shrink#forget");
      await owner.unprotect(await owner.isRefused("no home", "shrink.md#continue-without-home"));
    });
    await context.step("home is taken out of the cluster", async () => {
      await owner.vacate("home-1", { responds: false });
      await owner.run("shrink#delete-nodes", { NODES: "home-0 home-1" });
      await owner.run("shrink#delete-claims", values);
      const refusal = await owner.isRefused("an etcd member", "home-0 is an etcd member");
      const [, MEMBER = "none"] = /remove-member (\w+)/.exec(refusal) ?? [];
      const members = await owner.run("shrink#members", values);
      context.check("the refusal names its ID", RegExp(`${MEMBER} +home-0`).test(members), true);
      await owner.run("shrink#remove-member", { ...values, MEMBER });
    });
    await context.step("a third VPS takes its place", async () => {
      await owner.update();
      await owner.run("shrink#pending-galera");
      await checkVault(context, owner, "vps-0 vps-1 vps-2");
      await checkData();
      context.check(
        "the VM at home is untouched",
        owner.cluster.machine("home-0").isPoweredOn,
        true,
      );
      const volumes = await owner.cluster.client().list("v1", "PersistentVolume");
      const phaseOf = (name: string): string =>
        textAt(
          volumes.find(({ metadata }) => metadata.name === name),
          "status",
          "phase",
        );
      context.check("the volume at home is kept", phaseOf(oldVolume), "Released");
      context.check("its successor", phaseOf(await owner.volumeOf("wiki", "data")), "Bound");
    });
    await owner.finish();
  },
};
