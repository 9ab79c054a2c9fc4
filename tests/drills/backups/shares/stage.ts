import { mkdirSync } from "node:fs";
import path from "node:path";
import { parseAllDocuments } from "yaml";
import { images, tags } from "../../../../catalog/images";
import { machineVolumes } from "../../../../catalog/localPath";
import { shareMountPoint } from "../../../../config/model/storage/machineShares";
import { isObject, type Json, type JsonObject, objectAt, textAt } from "../../../../base/json";
import { shareCheckLabel, shareCheckName } from "../../../../platform/apps/model/shareChecks";
import { root } from "../../../../base/root";
import { onSite } from "../../../../config/names/siteLabel";
import type { ApiObject } from "../../../../lab/kubernetes/apiObject";
import { exampleInput } from "../../../support/examples";
import { run } from "../../grounds/daemons/command";
import { programOf } from "../../grounds/daemons/prerequisites";
import { objectsIn, renderProgram } from "../../grounds/program";
import type { Context } from "../../grounds/realNode/pods/podDrill";
import { nodeName, secrets, sections as ofBackups } from "../backup/stack";

/* A machine with a partition for volumes and a further disk. Each is a tmpfs that the drill mounts as Talos does. */

const shellImage = "ghcr.io/me/shell:1";

export const options = {
  images: [
    ...[shellImage, images.busybox, `docker.io/library/busybox:${tags.localPathHelper}`].map(
      (name) => ({ name }),
    ),
    { name: images.restic, conda: ["restic>=0.18"], debian: ["jq", "util-linux"] },
    { name: images.python, conda: ["python=3.15"] },
    { name: images.rclone, conda: ["rclone"] },
    { name: images.age, debian: ["age", "bash", "curl", "jq"] },
    {
      name: `rancher/local-path-provisioner:v${machineVolumes.version}`,
      files: { "/usr/bin/local-path-provisioner": programOf("local-path-provisioner") },
    },
  ],
  nodes: [{ name: nodeName, labels: onSite("home") }],
  needs: {
    programs: ["gofakes3", "pulumi", "helm", "local-path-provisioner"],
    commands: { curl: "curl", rclone: "rclone" },
  },
};

/** The UUIDs of the file systems. */
export const oldDisk = "00000000-0000-4000-8000-000000000001";
export const newDisk = "00000000-0000-4000-8000-000000000002";

export const users = { library: 1_000, downloader: 2_000 } as const;

/** Jellyfin does not run. Its directory has the backup of the volume that it replaces. */
export const sectionsWith = (filesystem: string) => ({
  ...exampleInput("machine"),
  backup: { ...ofBackups.backup, bucket: "drill" },
  sharedStorage: { node: nodeName },
  shares: { films: { node: nodeName, filesystem, backup: true } },
  apps: [
    ...Object.entries(users).map(([name, user]) => ({
      name,
      image: shellImage,
      user,
      command: ["sh", "-c", "trap exit TERM; sleep 99999 & wait"],
      volumes: { "/data": 1 },
      shared: { "/media": "media", "/films": "films:." },
    })),
    {
      use: "jellyfin",
      hostname: "tv.example.org",
      shared: { "/cache": "media/own" },
      skipBackup: [],
      volumes: {},
      sqlite: [],
      image: shellImage,
      stopped: true,
    },
  ],
});

/** The files of a disk, or without a UUID those of the partition, as the node sees them. */
export const filesOf = (filesystem = "volumes"): string => `/disks/${filesystem}`;

export const onNode = ({ stage }: Context, script: string): Promise<string> =>
  stage.nodes[0].run("sh", "-ec", script);

/** The node sees them after its next boot. */
export async function createDisks({ stage: { nodes } }: Context): Promise<void> {
  const [{ directory, rootId }] = nodes;
  for (const disk of [undefined, oldDisk, newDisk]) {
    const target = path.join(directory, filesOf(disk));
    mkdirSync(target, { recursive: true });
    await run("mount", ["-t", "tmpfs", "-o", `uid=${rootId},gid=${rootId}`, "tmpfs", target]);
  }
}

/** Talos gives the top directory to root, and never removes the mount point. */
export async function plugIn(context: Context, filesystem?: string): Promise<void> {
  const [source, target] = [filesOf(filesystem), shareMountPoint({ filesystem })];
  await onNode(
    context,
    `chown 0:0 ${source}; chmod 755 ${source}; mkdir -p ${target}; mount --bind ${source} ${target}`,
  );
}

/** @param disks those that Talos finds; undefined is the partition */
export async function reboot(
  context: Context,
  ...disks: readonly (string | undefined)[]
): Promise<void> {
  const [node] = context.stage.nodes;
  await node.kill();
  await node.start();
  for (const disk of disks) await plugIn(context, disk);
}

async function chartObjects(release: JsonObject): Promise<readonly JsonObject[]> {
  const chart = path.join(root, ".tools", "charts", machineVolumes.name);
  const flags = [`--namespace=${machineVolumes.namespace}`, "--values=-"];
  const text = await run(
    programOf("helm"),
    ["template", machineVolumes.release, chart, ...flags],
    JSON.stringify(objectAt(release, "values")),
  );
  return parseAllDocuments(text)
    .map((document) => document.toJSON() as Json)
    .filter(isObject);
}

/** The nightly job would wait ten minutes for a pod. */
const impatient = (object: JsonObject): JsonObject =>
  JSON.parse(
    JSON.stringify(object).replace("SECONDS - moved < 600", "SECONDS - moved < 40"),
  ) as JsonObject;

const isStorage = ({ kind }: JsonObject): boolean =>
  /^(StorageClass|PersistentVolume)/.test(textAt(kind));

const isShareList = (object: JsonObject): boolean =>
  textAt(object, "metadata", "labels", shareCheckLabel) !== "";

/** Applies the program's objects. Volumes and claims keep their classes. */
export async function deploy({ stage }: Context, filesystem: string): Promise<void> {
  const program = await renderProgram(sectionsWith(filesystem), { secrets });
  const [release = {}] = program.releasesOf(machineVolumes.release);
  const objects = [
    ...objectsIn([machineVolumes.namespace], program.objectsOf("cluster")),
    ...(await chartObjects(release)),
    ...program.objectsOf("backups", "shareBackups", "apps").map(impatient),
  ];
  // As Pulumi does, it replaces the Jobs, and creates the lists of shares after them.
  const jobs = ["jobs", "--all-namespaces", `--field-selector=metadata.name=${shareCheckName}`];
  await stage.kubectl("delete", ...jobs);
  await stage.apply(objects.filter((one) => !isStorage(one) && !isShareList(one)));
  for (const object of objects.filter(isStorage))
    await stage.client.apply(object as ApiObject, { manager: "drill" });
  await stage.kubectl("wait", ...jobs, "--for=condition=Complete", "--timeout=10m");
  await stage.apply(objects.filter(isShareList));
}
