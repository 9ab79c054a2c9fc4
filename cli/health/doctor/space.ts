import { imageGiB, platformGiB, usualImageGiB } from "../../../platform/readyMade/imageSizes";
import { allNodes } from "../../../config/model/nodes/allNodes";
import type { PersistentVolumeClaim } from "../../../base/kubernetes/kinds/builtIn";
import { uniqueBy } from "../../../base/uniqueBy";
import { ownValue } from "../../../base/values";
import { resolvedAppsOf } from "../../../platform/apps/model/resolved";
import { messageOf } from "../../../base/messageOf";
import { datastoreOfClass, homeClaimsOf } from "../../../platform/settings/claims";
import { proxmoxHosts } from "../../../config/model/nodes/proxmoxHosts";
import { sum } from "../../../base/sum";
import { ephemeralMiB, systemDiskGiB } from "../../../config/model/storage/systemDisk";
import { hasVendor, isUntainted, isVm } from "../../../config/model/nodes/topology";
import { parseQuantity } from "../../../base/quantity";
import type { Settings } from "../../../config/sections/settings";
import { UnavailableError } from "../../base/unavailableError";
import { phaseOf, qualifiedName, requestedSize } from "../../stack/cluster/objects";
import { type Check, type CheckContext, type Finding, ok, unknown, warning } from "../checks/check";
import { deployedCluster } from "./deployedCluster";

const gib = 2 ** 30;

/** The disks of the stack by datastore, each with its owner and its size. */
function disksOf(settings: Settings) {
  const { diskDatastore } = settings.sites.home.proxmox;
  const disks = [
    ...allNodes(settings)
      .filter(isVm)
      .map((node) => ({ owner: node.name, sizeGiB: node.systemDiskGiB, id: diskDatastore })),
    ...homeClaimsOf(settings).map((claim) => ({
      ...claim,
      id: datastoreOfClass(settings, claim.storageClass) ?? "",
    })),
  ];
  return [...Map.groupBy(disks, ({ id }) => id)].filter(([id]) => id !== "");
}

/** The free space, and the most that the disks of the stack can take already. A thin disk takes only what is written. */
async function roomGiB(
  { settings, proxmox }: CheckContext,
  id: string,
): Promise<readonly [number, number] | undefined> {
  const vmIds = allNodes(settings)
    .filter(isVm)
    .map(({ vmId }) => vmId);
  const isOurs = new RegExp(`vm-(\\d+-pvc|${vmIds.join("|")})-`);
  const rooms = new Map<string, readonly [number, number]>();
  for (const host of proxmoxHosts(settings)) {
    // The check of the hosts reports a datastore that cannot be read.
    const datastores = await proxmox.datastores(host).catch(() => []);
    const datastore = datastores.find(({ storage }) => storage === id);
    if (datastore?.active !== true) return undefined;
    const disks = (await proxmox.disks(host, id)).filter(({ volid }) => isOurs.test(volid));
    const taken = Math.min(datastore.used, sum(disks.map(({ size }) => size)));
    rooms.set(datastore.shared ? "" : host, [datastore.avail / gib, taken / gib]);
  }
  const all = [...rooms.values()];
  return [sum(all.map(([free]) => free)), sum(all.map(([, taken]) => taken))];
}

async function datastoreFindings(context: CheckContext): Promise<readonly Finding[]> {
  if (!hasVendor(context.settings, "proxmox")) return [];
  const findings = disksOf(context.settings).map(
    async ([id, disks]): Promise<readonly Finding[]> => {
      const room = await roomGiB(context, id).catch((error: unknown) => {
        if (!(error instanceof UnavailableError)) throw error;
        return error;
      });
      if (room instanceof UnavailableError) return [unknown(id, room.problem, room.fix)];
      if (room === undefined) return [];
      const [[free, taken], wanted] = [room, sum(disks.map(({ sizeGiB }) => sizeGiB))];
      const seen = `the disks of the stack can grow to ${wanted} GiB, and ${Math.floor(free)} GiB are free`;
      if (wanted <= free + taken) return [ok(id, seen)];
      const [largest] = disks.toSorted((a, b) => b.sizeGiB - a.sizeGiB);
      const fix = `make room, or give the largest volume, of ${largest?.owner ?? ""}, another place (docs/applications/data.md#where-the-photos-go)`;
      return [warning(id, `${seen}; a full datastore stops its VMs`, fix)];
    },
  );
  return (await Promise.all(findings)).flat();
}

/**
 * Warns of each new claim above the free space of its datastore. A thin datastore does not help it.
 *
 * @param withDisks returns the claims that have their disks
 */
export async function claimsWithoutRoom(
  { settings, proxmox }: Pick<CheckContext, "settings" | "proxmox">,
  withDisks: () => Promise<readonly PersistentVolumeClaim[]>,
): Promise<readonly Finding[]> {
  const claims = hasVendor(settings, "proxmox") ? homeClaimsOf(settings) : [];
  if (claims.length === 0) return [];
  // The check of the hosts reports a datastore that cannot be read.
  const lists = proxmoxHosts(settings).map((host) => proxmox.datastores(host).catch(() => []));
  const datastores = (await Promise.all(lists)).flat().filter(({ active }) => active);
  const findings: Finding[] = [];
  let existing: readonly PersistentVolumeClaim[] | undefined;
  for (const { owner, name, storageClass, sizeGiB, count = 1 } of claims) {
    const [id = "", size] = [datastoreOfClass(settings, storageClass), sizeGiB / (count || 1)];
    const free = Math.max(
      ...datastores.filter(({ storage }) => storage === id).map(({ avail }) => avail),
    );
    if (free < 0 || size * gib <= free) continue;
    // Operators and charts name the claims of features.
    const isSame = (claim: PersistentVolumeClaim): boolean =>
      name === undefined
        ? claim.spec?.storageClassName === storageClass &&
          parseQuantity(requestedSize(claim)) === size * gib
        : qualifiedName(claim) === name;
    if ((existing ??= await withDisks()).some(isSame)) continue;
    const seen = `a new volume of ${size} GiB gets no disk, because ${id} has ${Math.floor(free / gib)} GiB free`;
    const fix = `make room on ${id}, or lower the size (docs/applications/apps.md#a-volume-gets-no-disk)`;
    findings.push(warning(name ?? owner, seen, fix));
  }
  return findings;
}

async function boundClaims(context: CheckContext): Promise<readonly PersistentVolumeClaim[]> {
  const claims = await (await deployedCluster(context))?.list("/api/v1/persistentvolumeclaims");
  return claims?.filter((claim) => phaseOf(claim) === "Bound") ?? [];
}

/** The kubelet evicts pods when less than 15 % of the disk with the images is free. */
const usableShare = 0.85;

/** For each site and each node that applications name, whether their images fit. */
export function imageFindings(settings: Settings): readonly Finding[] {
  const apps = resolvedAppsOf(settings).map(({ entry, app }) => ({
    ...app,
    gib: ownValue(imageGiB, entry.use ?? "") ?? usualImageGiB,
  }));
  const places = [
    ...Map.groupBy(apps, ({ site }) => site),
    ...Map.groupBy(apps, ({ node = "" }) => node),
  ];
  const findings = places.flatMap(([place, own]) => {
    const nodes = allNodes(settings).filter(
      (node) => node.name === place || (node.site === place && isUntainted(node)),
    );
    const room = sum(
      nodes.map(
        (node) =>
          (usableShare * ephemeralMiB(systemDiskGiB(node), node.localPathGiB)) / 1_024 -
          platformGiB,
      ),
    );
    const wanted = sum(own.map((app) => app.gib));
    if (nodes.length === 0 || wanted <= room) return [];
    return warning(
      nodes.map(({ name }) => name).join(", "),
      `the images of the applications take about ${Math.ceil(wanted)} GiB, and ${Math.max(0, Math.floor(room))} GiB are left for them`,
      "give the node a larger disk, or move applications to another node (docs/runbooks/alerts.md#diskfillsup). Lower 'localPathGiB' only before the node is deployed",
    );
  });
  return uniqueBy(findings.toReversed(), ({ subject }) => subject);
}

/** Warns of volumes that their datastore cannot hold, and of images that a node cannot. */
export const space: Check = {
  name: "space",
  run: async (context) => {
    const images = imageFindings(context.settings);
    return [
      ...(await datastoreFindings(context)),
      ...(await claimsWithoutRoom(context, () => boundClaims(context)).catch((error: unknown) => [
        unknown("new volumes", messageOf(error), "kubectl get pvc -A"),
      ])),
      ...(images.length > 0 ? images : [ok("images", "fit the disks of the nodes")]),
    ];
  },
};
