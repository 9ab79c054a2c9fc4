import { editFix } from "../../../config/problems/fix";
import { featureClaimsOf } from "../../settings/claims";
import { sum } from "../../../base/sum";
import { hasVendor, isUntainted } from "../../../config/model/nodes/topology";
import {
  machineStorageClass,
  machinesWithVolumes,
  volumeNodesAtHome,
  volumesGiBOf,
} from "../../../config/model/storage/volumeClasses";
import type { Problem } from "../../../config/problems/problem";
import { appProblem, completeAppsOf } from "./appEntries";
import {
  type Check,
  hasValidRoles,
  homeNodesOf,
  type PartialSettings,
} from "../../../config/checks/common/check";
import { machineRoom } from "../../../config/checks/storage/machineRoom";

const appsWithVolumes = (settings: PartialSettings) =>
  completeAppsOf(settings).filter(
    ({ app }) => app.site === "home" && Object.keys(app.volumes).length > 0,
  );

/** A volume on a machine binds its pod, and the scheduler does not know how full the disks are. */
function placementProblems(settings: PartialSettings): readonly Problem[] {
  const names = volumeNodesAtHome(settings).map(({ name }) => name);
  const hasChoice = names.length > 1 && machinesWithVolumes(settings).some(isUntainted);
  return appsWithVolumes(settings).flatMap(({ path, app }) => {
    if (app.node === undefined && hasChoice && app.gpu !== true) {
      const message =
        "is missing, expected the node for its volumes; those on a machine's disk cannot move to another node";
      const edit = `set 'node' to one of ${names.join(", ")} (for deployed volumes, where they are)`;
      return appProblem(path, "node", message, edit);
    }
    const named = homeNodesOf(settings).find(({ node }) => node.name === app.node)?.node;
    if (named?.machine !== undefined && volumesGiBOf(named) === 0 && !app.sharesOn) {
      const message = `expected a node with volumes, got "${app.node ?? ""}", whose 'machine' has neither volumesGiB nor dataDisk`;
      return appProblem(path, "node", message, "choose another node, or add one of these keys");
    }
    if (app.datastores === undefined || app.volumesOn === undefined) return [];
    const message =
      "expected none on a machine of your own, got some; datastores belong to Proxmox";
    return appProblem(path, "datastores", message, "remove 'datastores'");
  });
}

/** No size is enforced, so one volume can fill the partition of all. */
function sizeWarnings(settings: PartialSettings): readonly Problem[] {
  const machines = machinesWithVolumes(settings);
  const ofFeatures = featureClaimsOf(settings.features).filter(
    ({ storageClass }) => storageClass === machineStorageClass,
  );
  const ofApps = appsWithVolumes(settings).map(({ app }) => ({
    owner: app.name,
    machine: app.volumesOn,
    sizeGiB: sum(Object.values(app.volumes)),
  }));
  // The volumes of features can be on any machine.
  const groups = [
    ...machines.map((machine) => ({
      nodes: [machine],
      others: machines.length === 1 ? ofFeatures : [],
    })),
    ...(machines.length > 1 && ofFeatures.length > 0
      ? [{ nodes: machines, others: ofFeatures }]
      : []),
  ];
  return groups.flatMap(({ nodes, others }): readonly Problem[] => {
    const names = nodes.map(({ name }) => name);
    const claims = [...ofApps.filter(({ machine }) => names.includes(machine)), ...others];
    const [wanted, room] = [
      sum(claims.map(({ sizeGiB }) => sizeGiB)),
      sum(nodes.map(volumesGiBOf)),
    ];
    if (wanted <= room) return [];
    const [largest] = claims.toSorted((left, right) => right.sizeGiB - left.sizeGiB);
    const message = `expected at most ${room} GiB of volumes on ${names.join(", ")}, got ${wanted}; a full partition stops all applications on it`;
    const edit = `give the largest volumes, of ${largest?.owner ?? ""}, another place (docs/start/machines.md#volumes)`;
    return [{ path: "nodes", message, ...editFix(edit), isWarning: true }];
  });
}

/** Checks the volumes of applications and features on existing machines. */
export const machineVolumes: Check = (settings) => {
  if (!hasValidRoles(settings) || !hasVendor(settings, "nobody")) return [];
  // Without any room, the problem of the core is the cause.
  if (machineRoom(settings).length > 0) return [];
  return [...placementProblems(settings), ...sizeWarnings(settings)];
};
