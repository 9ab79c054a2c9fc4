import { namespaceOf } from "../../../../cli/stack/cluster/objects";
import { textAt } from "../../../../base/json";
import { HetznerCloud } from "../../../../simulation/hetzner/cloud";
import { disableProtections } from "../../../../simulation/hetzner/protection";
import { powerOff, powerOn } from "../../../../simulation/hetzner/serverActions";
import { deleteServer } from "../../../../simulation/hetzner/servers";
import { ProxmoxCluster } from "../../../../simulation/proxmox/cluster";
import { stopVm } from "../../../../simulation/proxmox/vmPower";
import { deleteVm } from "../../../../simulation/proxmox/vms";
import { backupTools, type Declaration } from "../../harness/declaration";
import { type Owner, stack, type Typed } from "../../harness/owner";
import { app, up } from "../../grounds/cluster/home";
import {
  agree,
  deployFirst,
  type Estate,
  initStack,
  objectsOf,
  volumeOf,
  withEstate,
} from "../../grounds/cluster/estate";
import { checkEnd, requireEnd } from "../../harness/hybrid";

/* Three servers survive the control planes. The first one runs. The owner starts the second, and deletes the third. */

const [started, deleted] = ["main-vps-1", "main-vps-2"];
const apps = [
  app("diary", { site: "vps", node: deleted, volumes: { "/data": 10 } }),
  app("notes", { site: "vps", node: started, volumes: { "/data": 10 } }),
  app("wiki", { volumes: { "/data": 1 } }),
];
const names = apps.map((entry) => textAt(entry, "name"));

async function loseVms({ context }: Estate, owner: Owner): Promise<void> {
  const { world } = context.stage.lab;
  const [proxmox, cloud] = [new ProxmoxCluster(world), new HetznerCloud(world)];
  const idOf = (node: string): number =>
    cloud.all("server").find(({ name }) => name === node)?.id ?? 0;
  const observe = async (): Promise<unknown> => [
    ["main-vps-0", started].map(idOf),
    cloud.all("volume").map(({ id }) => id),
    (await objectsOf(owner, "Node")).map(({ metadata }) => metadata.name),
    await Promise.all(names.map((name) => volumeOf(owner, name))),
  ];
  const holders = (): readonly unknown[] => cloud.all("volume").map(({ serverId }) => serverId);
  const checkRunning = (...expected: readonly string[]): Promise<void> =>
    context.eventually("the applications with pods", expected, async () => {
      const namespaces = (await objectsOf(owner, "Pod")).map(namespaceOf);
      return names.filter((name) => namespaces.includes(name));
    });
  const restore = async (...options: readonly string[]): Promise<Typed> => {
    const end = await owner.hybrid(["restore", "--stack", stack, ...options], { at: agree });
    context.measure("its output", `\n${end.output}`);
    return end;
  };
  const [before, attached] = [await observe(), holders()];
  for (const { vmId } of proxmox.all("vm")) {
    stopVm(proxmox, vmId);
    deleteVm(proxmox, vmId, { destroysUnreferencedDisks: false });
  }
  for (const node of [started, deleted]) powerOff(cloud, idOf(node));

  await context.step("two servers are off", async () => {
    const texts = [started, deleted].map((node) => `${node}: is switched off`);
    const running = ["main-vps-0   stays  restarts, and joins", "main-vps-0: no response"];
    requireEnd(context, await restore(), 1, ...running, ...texts);
    await checkRunning("wiki");
    context.check("the servers that have the volumes", holders(), attached);
  });
  await context.step("one is started", async () => {
    powerOn(cloud, idOf(started));
    requireEnd(context, await restore(), 1, "continues its plan", "a later run: diary\n");
    await checkRunning("notes", "wiki");
  });
  await context.step("the other is deleted", async () => {
    disableProtections(cloud);
    deleteServer(cloud, idOf(deleted));
    requireEnd(context, await restore("--plan-again"), 0, "main: restored");
    await checkRunning(...names);
    context.check("the servers, the disks, the nodes and the volumes", await observe(), before);
    checkEnd(context, await owner.hybrid(up(false)), 0, "no changes");
  });
}

export const restoreEntry: Declaration = {
  name: "restore-entry",
  description:
    "'hybrid restore' creates the control planes at home again, keeps the VPS and their disks, and goes on while two VPS are off",
  tools: backupTools,
  run: (context) =>
    withEstate(context, async (estate) => {
      const owner = estate.newLaptop();
      await context.step("a cluster at home with three VPS as its entry", async () => {
        await initStack(estate, owner, { shape: "entry", sections: { apps } });
        owner.edit((file) => {
          const server = { site: "vps", role: "worker", serverType: "cx23" };
          for (const name of [started, deleted])
            file.addIn(["config", "hybrid:nodes"], { name, ...server });
          file.setIn(["config", "hybrid:policy", "budget"], {
            totalEuros: 200,
            vpsEuros: 200,
            storageEuros: 3,
          });
        });
        await deployFirst(estate, owner);
      });
      await loseVms(estate, owner);
    }),
};
