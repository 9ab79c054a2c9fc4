import { HetznerCloud } from "../../../simulation/hetzner/cloud";
import { ProxmoxCluster } from "../../../simulation/proxmox/cluster";
import { stopVm } from "../../../simulation/proxmox/vmPower";
import { deleteVm } from "../../../simulation/proxmox/vms";
import { backupTools, type Declaration } from "../../harness/declaration";
import type { Owner } from "../../harness/owner";
import { app } from "../../grounds/cluster/home";
import {
  agree,
  deployFirst,
  type Estate,
  initStack,
  objectsOf,
  volumeOf,
  withEstate,
} from "../../grounds/cluster/estate";
import { checkEnd } from "../../harness/hybrid";

async function loseVms({ context }: Estate, owner: Owner): Promise<void> {
  const { world } = context.stage.lab;
  const proxmox = new ProxmoxCluster(world);
  const observe = async (): Promise<unknown> => [
    new HetznerCloud(world).all("server").map(({ id }) => id),
    (await objectsOf(owner, "Node")).map(({ metadata }) => metadata.name),
    await volumeOf(owner, "wiki"),
  ];
  const before = await observe();
  for (const { vmId } of proxmox.all("vm")) {
    stopVm(proxmox, vmId);
    deleteVm(proxmox, vmId, { destroysUnreferencedDisks: false });
  }
  const end = await owner.hybrid(["restore"], { at: agree });
  context.measure("its output", `\n${end.output}`);
  checkEnd(context, end, 0, "joins the new cluster", "main: restored");
  context.check("the server, the nodes and the volume", await observe(), before);
}

export const restoreEntry: Declaration = {
  name: "restore-entry",
  description:
    "'hybrid restore' creates the control planes at home again, and keeps the VPS and a disk of Proxmox",
  tools: backupTools,
  run: (context) =>
    withEstate(context, async (estate) => {
      const owner = estate.newLaptop();
      await context.step("a cluster at home with a VPS as its entry", async () => {
        await initStack(estate, owner, {
          shape: "entry",
          sections: { apps: [app("wiki", { volumes: { "/data": 1 } })] },
        });
        await deployFirst(estate, owner);
      });
      await context.step("its VMs are lost", () => loseVms(estate, owner));
    }),
};
