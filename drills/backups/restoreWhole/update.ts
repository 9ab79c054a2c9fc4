import { rmSync } from "node:fs";
import path from "node:path";
import { root } from "../../../config/base/root";
import { up } from "../../grounds/cluster/home";
import { withRelease } from "../../grounds/cluster/release";
import type { Drill } from "../../harness/drill";
import { requireEnd } from "../../harness/hybrid";
import { type Owner, stack } from "../../harness/owner";
import { releaseCommit } from "../../harness/releaseSources";
import { apps, deployAndBackUp, folderOf, type Ground, LostHome, withData } from "./home";

const healthy = `Cluster ${stack}: healthy`;

async function update(home: LostHome, owner: Owner): Promise<void> {
  const { context, bucket } = home.ground;
  const volumes = (): Promise<unknown> => Promise.all(withData.map((one) => home.volumeOf(one)));
  const [before, earlier] = [await volumes(), await bucket.keys("")];
  owner.install(root);
  owner.edit((file) => {
    file.setIn(["config", "hybrid:apps", apps.indexOf("wiki"), "image"], "ghcr.io/me/wiki:2.0.0");
  });
  const end = await owner.hybrid(up(true));
  context.measure("its output", `\n${end.output}`);
  requireEnd(context, end, 0, "Backed up before the new version", `${stack}: deployed`, healthy);
  context.check("the volumes", await volumes(), before);
  await home.checkFiles(apps);
  const now = await bucket.keys("");
  const added = now.filter((key) => !earlier.includes(key));
  context.check(
    "new backups of the wiki, and of the state",
    [`${folderOf("wiki")}snapshots/`, `${stack}/state/`].map(
      (folder) => added.filter((key) => key.startsWith(folder)).length > 0,
    ),
    [true, true],
  );
  context.check(
    "backups of the release that are gone",
    earlier.filter((key) => !now.includes(key)),
    [],
  );
  requireEnd(context, await owner.hybrid(["up"]), 0, `${stack}: no changes`, healthy);
}

export const updateDrills = (shared: Ground): readonly Drill[] => [
  {
    name: "update",
    description: "a cluster of the last release keeps its files and its backups in 'hybrid up'",
    run: async (context) => {
      const ground = { ...shared, context };
      const owner = ground.newLaptop();
      const saved = await withRelease(context.stage, releaseCommit, (sources) => {
        owner.install(sources);
        return deployAndBackUp(ground, owner);
      });
      const home = new LostHome(ground, saved);
      await context.step("the current 'hybrid up', with a new version of the wiki", () =>
        update(home, owner),
      );
      await context.step("'hybrid app restore' with a backup of the release", async () => {
        rmSync(path.join(await home.volumeOf("notes"), "private"), { recursive: true });
        requireEnd(context, await owner.hybrid(["app", "restore", "notes", "--replace"]), 0);
        await home.checkFiles(["notes"]);
      });
      await context.step("'hybrid backup'", async () => {
        requireEnd(context, await owner.hybrid(["backup", "notes"]), 0);
      });
      await context.step("the VM is lost, and the sheet of the release restores it", async () => {
        await home.burn();
        const command = home.restore(ground.newLaptop(), [...home.fromSheet, "--yes"]);
        await home.checkOutcome(await command.end);
      });
    },
  },
];
