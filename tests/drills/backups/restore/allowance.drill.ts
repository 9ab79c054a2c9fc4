import { labelOf, nameOf, namespaceOf } from "../../../../cli/stack/cluster/objects";
import { objectAt } from "../../../../base/json";
import {
  allowanceLabel,
  allowanceManager,
  allowanceQuotaName,
} from "../../../../config/model/storage/allowanceQuota";
import { HetznerCloud } from "../../../../simulation/hetzner/cloud";
import {
  agree,
  deployFirst,
  type Estate,
  initStack,
  objectsOf,
  volumeOf,
  withEstate,
} from "../../grounds/cluster/estate";
import { createClaim } from "../../grounds/cluster/hetznerClaim";
import { app, up } from "../../grounds/cluster/home";
import { programOf } from "../../grounds/daemons/prerequisites";
import { backupTools, type Declaration } from "../../harness/declaration";
import { checkEnd, requireEnd } from "../../harness/hybrid";
import type { Owner } from "../../harness/owner";

/* The volume of `notes` fills its allowance. The claim of `team` loses its allowance. Then both disks are lost. */

const namespaces = ["notes", "team"];
const teamLine = "team: { count: 1, totalGiB: 10 }";

const quotasOf = async (owner: Owner): Promise<unknown> =>
  (await objectsOf(owner, "ResourceQuota"))
    .filter(({ metadata }) => metadata.name === allowanceQuotaName)
    .map((quota) => [namespaceOf(quota), objectAt(quota, "spec", "hard")]);

async function removeAllowance({ context }: Estate, owner: Owner): Promise<void> {
  requireEnd(context, await createClaim(owner, "team", "data"), 0);
  const hasVolume = async (): Promise<boolean> => (await volumeOf(owner, "team")) !== "";
  await context.eventually("the claim has a volume", true, hasVolume);
  owner.edit((file) => file.deleteIn(["config", "hybrid:hetznerVolumes"]));
  // As a killed restore leaves it.
  const label = `label namespace notes ${allowanceLabel}=true --field-manager=${allowanceManager}`;
  requireEnd(context, await owner.shell(`${programOf("kubectl")} ${label}`, {}), 0);
  const end = await owner.hybrid(up(true));
  context.measure("its output", `\n${end.output}`);
  requireEnd(context, end, 0, "team/data (10Gi)", teamLine);
  const labelled = (await objectsOf(owner, "Namespace")).filter(
    (namespace) => labelOf(namespace, allowanceLabel) !== "",
  );
  context.check("namespaces that keep the label of a restore", labelled.map(nameOf), []);
}

async function loseDisks({ context }: Estate, owner: Owner): Promise<void> {
  const cloud = new HetznerCloud(context.stage.lab.world);
  const stated = await quotasOf(owner);
  const former = await Promise.all(namespaces.map((name) => volumeOf(owner, name)));
  for (const { id } of cloud.all("volume")) cloud.remove("volume", id);
  const end = await owner.hybrid(["restore"], { at: agree });
  context.measure("its output", `\n${end.output}`);
  requireEnd(context, end, 0, "main: restored", teamLine);
  const claims = (await objectsOf(owner, "PersistentVolumeClaim")).filter((claim) =>
    namespaces.includes(namespaceOf(claim)),
  );
  context.check("the namespaces with a claim", claims.map(namespaceOf), namespaces);
  const volumes = await Promise.all(namespaces.map((name) => volumeOf(owner, name)));
  context.check(
    "lost volumes that are still bound",
    volumes.filter((name) => former.includes(name)),
    [],
  );
  context.check("the quotas", await quotasOf(owner), stated);
  checkEnd(context, await createClaim(owner, "notes", "more"), 1, allowanceQuotaName);
  checkEnd(context, await createClaim(owner, "team", "more"), 1, "hybrid:hetznerVolumes");
}

export const restoreAllowance: Declaration = {
  name: "restore-allowance",
  description:
    "'hybrid up' lists a claim without an allowance, and 'hybrid restore' replaces that claim and one that fills its allowance",
  tools: backupTools,
  run: (context) =>
    withEstate(context, async (estate) => {
      const owner = estate.newLaptop();
      await context.step("a cluster on one VPS", async () => {
        const sections = {
          apps: [app("notes", { site: "vps", volumes: { "/data": 10 } })],
          hetznerVolumes: { team: { count: 1, totalGiB: 10 } },
        };
        await initStack(estate, owner, { shape: "one-vps", sections });
        await deployFirst(estate, owner);
      });
      await context.step("a claim loses its allowance", () => removeAllowance(estate, owner));
      await context.step("both disks are lost", () => loseDisks(estate, owner));
    }),
};
