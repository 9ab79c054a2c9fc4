import { rmSync } from "node:fs";
import { localRemote } from "../../../../cli/backups/state/settings";
import { readStackFile } from "../../../../platform/stackFile/stackFile";
import { HetznerCloud } from "../../../../simulation/hetzner/cloud";
import { disableProtections } from "../../../../simulation/hetzner/protection";
import { deleteServer } from "../../../../simulation/hetzner/servers";
import { soldOutSetting } from "../../../../simulation/http/hetzner";
import { changeSetting } from "../../../../simulation/settings";
import { backupTools, type Declaration } from "../../harness/declaration";
import { type Owner, stack } from "../../harness/owner";
import { app, up } from "../../grounds/cluster/home";
import { enginesOf } from "../../../../lab/supervisor/labProcesses";
import {
  agree,
  deployFirst,
  type Estate,
  fieldOf,
  hetznerToken,
  initStack,
  killCommand,
  volumeOf,
  withEstate,
} from "../../grounds/cluster/estate";
import { checkEnd, requireEnd } from "../../harness/hybrid";

const keyOf = (owner: Owner): Promise<string> =>
  fieldOf(owner, "Secret", "notes/program", "data", "KEY");

function deleteServers(cloud: HetznerCloud): void {
  disableProtections(cloud);
  for (const { id } of cloud.all("server")) deleteServer(cloud, id);
}

/** Kills the command and its engine at a text of the output. */
async function killedAt(
  { context }: Estate,
  owner: Owner,
  args: readonly string[],
  text: string,
): Promise<void> {
  const { directory } = context.stage.lab;
  const end = await owner.hybrid(["restore", "--yes", "--verbose", ...args], {
    at: { [text]: killCommand },
  });
  requireEnd(context, end, 137);
  await context.eventually("engines", [], () => enginesOf(directory));
}

async function loseNode(estate: Estate, first: Owner): Promise<void> {
  const { context, sheet } = estate;
  const cloud = new HetznerCloud(context.stage.lab.world);
  const observe = async (): Promise<unknown> => [
    await volumeOf(first, "notes"),
    (["primary_ip", "volume"] as const).map((kind) => cloud.all(kind).map(({ id }) => id)),
    cloud.all("server").length,
  ];
  const before = await observe();
  checkEnd(
    context,
    await first.hybrid(["restore", "--lost", "vps", "--yes"]),
    1,
    "deletes no machine",
  );
  const largerType = "cx43";
  const undo = first.edit((file) => {
    file.setIn(["config", "hybrid:nodes", 0, "serverType"], largerType);
    file.deleteIn(["config", "hybrid:nodes", 0, "orderedOn"]);
    file.setIn(["config", "hybrid:policy", "budget"], { totalEuros: 200, vpsEuros: 200 });
  });
  changeSetting(
    cloud.store,
    soldOutSetting,
    cloud.all("server").map(({ location }) => `${largerType} in ${location}`),
  );
  checkEnd(context, await first.hybrid(up(true)), 1, "is sold out", "No server was stopped");
  undo();
  changeSetting(
    cloud.store,
    soldOutSetting,
    cloud.all("server").map(({ serverType, location }) => `${serverType} in ${location}`),
  );
  deleteServers(cloud);
  checkEnd(context, await first.hybrid(["restore", "--yes"]), 1, "is sold out");
  changeSetting(cloud.store, soldOutSetting, []);

  await killedAt(estate, first, [], "Server main-vps-0 created");
  checkEnd(context, await first.hybrid(up(true)), 1, "its restore has not ended");
  // Its state lacks the new server.
  const second = estate.newLaptop();
  await killedAt(estate, second, [sheet], "Release main-storage-hcloud creating");
  const end = await second.hybrid(["restore", "--yes"]);
  context.measure("its output", `\n${end.output}`);
  requireEnd(context, end, 0, "removed the lock", "main: restored");
  context.check(
    "through the old kubeconfig: volume, address, disk and servers",
    await observe(),
    before,
  );
  context.check(
    "the outdated orderedOn is removed",
    readStackFile(second.project, stack).includes("orderedOn:"),
    false,
  );
  checkEnd(context, await first.hybrid(["restore"]), 1, "is older than its backup");
}

async function loseEverything(estate: Estate, key: string): Promise<void> {
  const { context, accounts, sheet } = estate;
  const cloud = new HetznerCloud(context.stage.lab.world);
  deleteServers(cloud);
  for (const kind of ["volume", "primary_ip", "firewall", "placement_group", "image"] as const) {
    for (const { id } of cloud.all(kind)) cloud.delete(kind, id);
  }
  accounts.hetznerTokens = { [hetznerToken(2)]: "read and write" };
  const owner = estate.newLaptop();
  const end = await owner.hybrid(["restore", sheet, "--lost", "vps"], {
    variables: { HCLOUD_TOKEN: hetznerToken(2) },
    at: agree,
  });
  context.measure("its output", `\n${end.output}`);
  requireEnd(
    context,
    end,
    0,
    "created the snapshot",
    "volumes of notes",
    localRemote(owner.project),
    "The status counts only backups since the restore",
    "main: restored",
  );
  context.check("the generated key is the same", key !== "" && (await keyOf(owner)) === key, true);
  checkEnd(context, await owner.hybrid(up(false)), 0, "no changes");
}

export const restoreNode: Declaration = {
  name: "restore-node",
  description:
    "'hybrid restore' replaces the only node although it is killed twice, and then a whole Hetzner project",
  tools: backupTools,
  run: (context) =>
    withEstate(context, async (estate) => {
      const owner = estate.newLaptop();
      const apps = [
        app("notes", { site: "vps", volumes: { "/data": 10 }, secrets: { KEY: { generate: 32 } } }),
      ];
      await context.step("a cluster on one VPS", async () => {
        await initStack(estate, owner, { shape: "one-vps", sections: { apps } });
        owner.edit((file) => {
          file.setIn(["config", "hybrid:nodes", 0, "orderedOn"], "2026-01-15");
        });
        await deployFirst(estate, owner);
      });
      const key = await keyOf(owner);
      await context.step("the only node is lost", () => loseNode(estate, owner));
      rmSync(localRemote(owner.project), { recursive: true });
      await context.step("everything is lost", () => loseEverything(estate, key));
    }),
};
