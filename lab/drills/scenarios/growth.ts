import type { JsonObject } from "../../../config/json";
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
