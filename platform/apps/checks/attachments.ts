import { isStopped } from "../model/stopped";
import { editFix } from "../../../config/problems/fix";
import { patchesFor } from "../../../config/model/nodes/patches";
import { sum } from "../../../base/sum";
import { isUntainted, vendorOf } from "../../../config/model/nodes/topology";
import { attachmentLimit, attachmentsLabel } from "../../../config/model/storage/volumeAttachments";
import type { Problem } from "../../../config/problems/problem";
import { valueAt } from "../../../base/values";
import { appProblem, completeAppsOf } from "./appEntries";
import {
  type Check,
  hasValidRoles,
  nodesOf,
  type PartialSettings,
} from "../../../config/checks/common/check";

const places = {
  vps: { where: "on the VPS", node: "VPS" },
  home: { where: "at home", node: "home worker without a GPU" },
} as const;

type Site = keyof typeof places;

/** The limit of each node that runs applications of a site. An existing machine attaches nothing. */
function limitsOf(settings: PartialSettings, site: Site): readonly number[] {
  return nodesOf(settings)
    .filter(({ node }) => node.site === site && isUntainted(node) && vendorOf(node) !== "nobody")
    .map(({ node }) => {
      const label = patchesFor(node, settings.talosPatches)
        .map((patch) => valueAt(patch, "machine", "nodeLabels", attachmentsLabel))
        .findLast((patched) => patched !== undefined);
      return attachmentLimit(site, label);
    });
}

function problemsOn(settings: PartialSettings, site: Site): readonly Problem[] {
  const limits = limitsOf(settings, site);
  if (limits.length === 0) return [];
  const { where, node } = places[site];
  const pods = completeAppsOf(settings)
    .filter(({ app }) => app.site === site && app.volumesOn === undefined)
    .map(({ path, app }) => ({
      path,
      count: Object.keys(app.volumes).length,
      isJob: app.schedule !== undefined || isStopped(app),
    }));
  const largest = Math.max(...limits);
  const tooLarge = pods.filter(({ count }) => count > largest);
  if (tooLarge.length > 0) {
    return tooLarge.map(({ path, count }) =>
      appProblem(
        path,
        "volumes",
        `expected at most ${largest} volumes, got ${count}; a node attaches no more`,
        "use one volume for several directories",
      ),
    );
  }
  // A job has its volumes only while it runs, and a stopped application during its backup.
  const counts = pods.filter(({ isJob, count }) => !isJob && count > 0).map(({ count }) => count);
  // A pod cannot span nodes. It needs a place of its size, as does each larger pod.
  const hasPlaces = counts
    .toSorted((left, right) => right - left)
    .every((count, larger) => sum(limits.map((limit) => Math.floor(limit / count))) > larger);
  if (hasPlaces && sum(counts) <= sum(limits)) return [];
  return [
    {
      path: "apps",
      message: `expected volumes that the nodes ${where} can attach (${limits.join(" and ")}), got ${sum(counts)} in ${counts.length} applications; a pod would stay pending`,
      ...editFix(`add another ${node} to hybrid:nodes, or use fewer volumes in hybrid:apps`),
      countsWorkers: true,
    },
  ];
}

/** Checks that the nodes of each site can attach the volumes of its applications. */
export const appAttachments: Check = (settings) =>
  hasValidRoles(settings) ? [...problemsOn(settings, "vps"), ...problemsOn(settings, "home")] : [];
