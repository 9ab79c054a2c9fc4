import { namespaceOf } from "../../../cli/stack/cluster/objects";
import { HetznerCloud } from "../../../simulation/hetzner/cloud";
import { disableProtections } from "../../../simulation/hetzner/protection";
import { deleteServer } from "../../../simulation/hetzner/servers";
import { recordsOf } from "../../../simulation/talos/records";
import {
  deployFirst,
  type Estate,
  fieldOf,
  initStack,
  objectsOf,
  volumeOf,
  withEstate,
} from "../../grounds/cluster/estate";
import { app } from "../../grounds/cluster/home";
import { programOf } from "../../grounds/daemons/prerequisites";
import { backupTools, type Declaration } from "../../harness/declaration";
import { checkEnd, requireEnd } from "../../harness/hybrid";
import type { Owner, Typed } from "../../harness/owner";

const kept = ["diary", "notes", "wiki"];
/** `late` leaves the stack file, and gets its claim after the restore, as from Git. */
const names = [...kept, "late"];

const lateClaim = (storage: string, more: object = {}): string =>
  JSON.stringify({
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { namespace: "late", name: "data" },
    spec: {
      storageClassName: "hcloud-volumes",
      accessModes: ["ReadWriteOnce"],
      resources: { requests: { storage } },
      ...more,
    },
  });

async function loseServer({ context }: Estate, owner: Owner): Promise<void> {
  const cloud = new HetznerCloud(context.stage.lab.world);
  const kubectl = (line: string, input?: string): Promise<Typed> =>
    owner.shell(`${programOf("kubectl")} ${line}`, {}, input);
  const running = async (): Promise<readonly string[]> => {
    const namespaces = (await objectsOf(owner, "Pod")).map(namespaceOf);
    return kept.filter((name) => namespaces.includes(name));
  };
  const volumes = await Promise.all(names.map((name) => volumeOf(owner, name)));
  const disks = volumes.map(
    (volume) => `${cloud.all("volume").find(({ name }) => name === volume)?.id}`,
  );
  const diskOf = async (name: string): Promise<string> =>
    fieldOf(
      owner,
      "PersistentVolume",
      `/${await volumeOf(owner, name)}`,
      "spec",
      "csi",
      "volumeHandle",
    );
  disableProtections(cloud);
  for (const { id } of cloud.all("server")) deleteServer(cloud, id);
  owner.edit((file) => file.deleteIn(["config", "hybrid:apps", names.indexOf("late")]));

  await context.step("a size is raised after the loss", async () => {
    const undo = owner.edit((file) => {
      file.setIn(["config", "hybrid:apps", names.indexOf("notes"), "volumes", "/data"], 20);
    });
    const end = await owner.hybrid(["restore", "--yes"]);
    requireEnd(context, end, 1, "notes/data has 10 GiB, got 20. Fix: set it to 10");
    context.check(
      "questions and servers",
      [end.output.includes("main?"), cloud.all("server")],
      [false, []],
    );
    undo();
  });
  await context.step("two claims get each other's disks", async () => {
    const swap = (): void => {
      for (const [index, namespace] of ["notes", "diary"].entries())
        void kubectl(
          `patch pv ${volumes[index]} -p '${JSON.stringify({ spec: { claimRef: { namespace } } })}'`,
        );
    };
    const end = await owner.hybrid(["restore", "--yes"], {
      at: { "deploying the platform": swap },
    });
    context.measure("its output", `\n${end.output}`);
    requireEnd(context, end, 1, `expected its surviving volume ${volumes[1]}, got ${volumes[0]}`);
    context.check("applications that run", await running(), ["wiki"]);
    checkEnd(context, await owner.hybrid(["backup", "notes"]), 1, "lacks its surviving disk");
    for (const [fix] of end.output.matchAll(/-n \w+ delete pvc data/g))
      checkEnd(context, await kubectl(fix), 0);
  });
  await context.step("the run after the printed fix", async () => {
    const end = await owner.hybrid(["restore", "--yes"]);
    requireEnd(context, end, 0, "late/data: has no claim yet", "main: restored");
    context.check("applications that run", await running(), kept);
    const records = recordsOf(cloud.store);
    const mounts = records.mounts.get(
      [...records.nodes.entries()].find(([, { node }]) => node.isAlive)?.[1].machineId ?? "",
    );
    const mounted = await Promise.all(
      kept.map(async (name) => mounts?.[await volumeOf(owner, name)]),
    );
    context.check("the disk that each has mounted", mounted, disks.slice(0, kept.length));
  });
  await context.step("a claim that is created after the restore", async () => {
    await kubectl("create namespace late");
    const unfit = [
      { volumeMode: "Block" },
      { accessModes: ["ReadWriteOncePod"] },
      { volumeName: "other" },
    ];
    for (const claim of [lateClaim("20Gi"), ...unfit.map((more) => lateClaim("10Gi", more))])
      checkEnd(context, await kubectl("create -f -", claim), 1, "request at most 10Gi");
    checkEnd(context, await kubectl("create -f -", lateClaim("10Gi")), 0);
    await context.eventually(
      "the disk of each claim",
      disks,
      () => Promise.all(names.map(diskOf)),
      60,
    );
    context.check("disks at Hetzner", cloud.all("volume").length, names.length);
  });
}

export const restoreDisks: Declaration = {
  name: "restore-disks",
  description:
    "after the loss of the only server, each application gets its own Hetzner volume, or does not start",
  tools: backupTools,
  run: (context) =>
    withEstate(context, async (estate) => {
      const owner = estate.newLaptop();
      await context.step("a cluster on one VPS", async () => {
        const apps = names.map((name) => app(name, { site: "vps", volumes: { "/data": 10 } }));
        await initStack(estate, owner, { shape: "one-vps", sections: { apps } });
        owner.edit((file) => {
          file.setIn(["config", "hybrid:policy", "budget"], {
            totalEuros: 200,
            vpsEuros: 200,
            storageEuros: 3,
          });
          const rules = ["config", "hybrid:policy", "rules"];
          file.setIn([...rules, "hetzner-volumes-are-capped"], { maximumVolumes: 4 });
          file.setIn([...rules, "claims-per-site-are-bounded"], { vpsVolumes: 4, vpsGib: 40 });
        });
        await deployFirst(estate, owner);
      });
      await loseServer(estate, owner);
    }),
};
