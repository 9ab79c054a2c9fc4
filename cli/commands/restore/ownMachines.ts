import { machineAnnotation } from "../../../platform/apps/components/claims";
import { allNodes } from "../../../config/model/nodes/allNodes";
import { nodeAnnotation } from "../../../platform/backups/components/claims/search";
import { planInstallation } from "../../../components/talosNode/machines/own/installation";
import type {
  PersistentVolume,
  PersistentVolumeClaim,
} from "../../../base/kubernetes/kinds/builtIn";
import { isOwnMachine, type MachineNode } from "../../../config/model/nodes/topology";
import { machineStorageClass, volumesGiBOf } from "../../../config/model/storage/volumeClasses";
import type { DataContext } from "../../backups/loss/loss";
import { manifestOf, patch } from "../../backups/loss/manifest";
import { hostsOf } from "../../deploy/nodes/volumes";
import { installationFindings } from "../../health/doctor/machines";
import type { Finding } from "../../health/checks/check";
import {
  annotationOf,
  nameOf,
  namespaceOf,
  qualifiedName,
  storageClassOf,
  volumeNameOf,
} from "../../stack/cluster/objects";
import type { Resource } from "../../stack/state/resources";
import type { DiskDoubt } from "../../stack/vendors/machineDisks";
import { type MachineAnswer, Machines } from "../../stack/vendors/machines";
import type { RestoreRun } from "./context";

/** What answers at the address of a node with `machine`. */
export interface MachineView {
  readonly node: MachineNode;
  readonly answer: MachineAnswer;
  /** The directories of its volumes. In maintenance mode, only the existence of their partition is known. */
  readonly volumes: readonly string[] | "all" | "unknown";
  readonly doubt?: DiskDoubt;
  /** It runs, and its `dataDisk` replaces a dead one. */
  readonly hasNewDisk?: true;
}

const withoutPartition: DiskDoubt = {
  cause: "has no partition with volumes",
  fix: "docs/start/machines.md#other-hardware",
};

const locked: DiskDoubt = {
  cause: "its volumes are locked, because they are encrypted for another mainboard",
  fix: "docs/start/machines.md#other-hardware",
};

/** @param resources of the decrypted state */
export function askMachines(
  run: RestoreRun,
  resources: readonly Resource[],
): Promise<readonly MachineView[]> {
  const machines = new Machines(run, resources);
  const views = allNodes(run.settings)
    .filter(isOwnMachine)
    .map(async (node): Promise<MachineView> => {
      const answer = await machines.read(node.address);
      if ("cause" in answer) return { node, answer, volumes: "unknown" };
      if (!answer.isNode) {
        const { keepsVolumes, lock } = planInstallation(node, answer);
        if (lock === "locked") return { node, answer, volumes: "unknown", doubt: locked };
        return { node, answer, volumes: keepsVolumes ? "all" : [] };
      }
      const found = await machines.directories(node, answer);
      if (found && "cause" in found && found.isReplaced)
        return { node, answer, volumes: [], hasNewDisk: true };
      return found && "cause" in found
        ? { node, answer, volumes: "unknown", doubt: found }
        : { node, answer, volumes: found ?? "unknown" };
    });
  return Promise.all(views);
}

/** The provisioner names a directory after its volume and its claim. */
export const directoryOf = (claim: PersistentVolumeClaim): string =>
  [volumeNameOf(claim), namespaceOf(claim), nameOf(claim)].join("_");

/** The machine of a claim; undefined for one of another class, or of an unknown machine. */
export function machineOfClaim(
  views: readonly MachineView[],
  claim: PersistentVolumeClaim,
): MachineView | undefined {
  if (storageClassOf(claim) !== machineStorageClass) return undefined;
  const stated = (key: string): string => annotationOf(claim, key);
  const name = stated(nodeAnnotation) || stated(machineAnnotation);
  const candidates = views.filter(({ node }) =>
    name === "" ? volumesGiBOf(node) > 0 : node.name === name,
  );
  return candidates.length === 1 ? candidates[0] : undefined;
}

/** The scheduler names no node on a claim that was bound to its old directory. The next restore needs that name. */
export async function nameMachines(
  context: DataContext,
  volumes: readonly PersistentVolume[],
): Promise<void> {
  for (const volume of volumes) {
    if (storageClassOf(volume) !== machineStorageClass) continue;
    const [node = ""] = hostsOf(volume);
    const claim = { apiVersion: "v1", metadata: volume.spec?.claimRef ?? {} };
    await patch(context, manifestOf(claim, "persistentvolumeclaims").path, {
      metadata: { annotations: { [nodeAnnotation]: node } },
    });
  }
}

/** Silence is no loss. A pod does not start without its directory, and the next restore then finds that loss. */
export const hasVolume = ({ volumes }: MachineView, claim: PersistentVolumeClaim): boolean =>
  typeof volumes === "string" || volumes.includes(directoryOf(claim));

/** Why a machine cannot show that it has the volumes of these claims. */
export function doubtOf(
  { node, answer, volumes, doubt }: MachineView,
  claims: readonly PersistentVolumeClaim[],
): readonly string[] {
  if (volumes !== "unknown" || (!doubt && claims.length === 0)) return [];
  const { cause, fix } = doubt ?? ("cause" in answer ? answer : withoutPartition);
  const names = claims.map(qualifiedName).join(", ");
  return [`${node.name}: ${cause}${names && `. These volumes may be lost: ${names}`}. Fix: ${fix}`];
}

/** Whether the machines of these nodes can be installed, and what that erases. */
export const findingsOfNew = (
  views: readonly MachineView[],
  created: readonly string[],
): readonly Finding[] =>
  views
    .filter(({ node }) => created.includes(node.name))
    .flatMap(({ node, answer }) =>
      installationFindings(
        node,
        "isNode" in answer && answer.isNode
          ? {
              cause: "still runs a node of the former cluster",
              fix: "docs/start/machines.md#reset-a-machine",
            }
          : answer,
      ),
    );

/** For the plan. */
export const erasureNotes = (
  views: readonly MachineView[] = [],
  created: readonly string[] = [],
): readonly string[] =>
  findingsOfNew(views, created).flatMap(({ outcome, subject, seen }) =>
    outcome === "warning" ? `${subject}: ${seen}.` : [],
  );

/** What the plan of a new cluster assumes. */
export function assumptionNotes(
  views: readonly MachineView[] = [],
  claims: readonly PersistentVolumeClaim[],
  lostClaims: readonly string[],
): readonly string[] {
  const unplaced = claims
    .filter(
      (claim) => storageClassOf(claim) === machineStorageClass && !machineOfClaim(views, claim),
    )
    .map(qualifiedName)
    .filter((name) => lostClaims.includes(name));
  const keepers = views.filter(({ volumes }) => volumes.length > 0).map(({ node }) => node.name);
  return [
    ...(unplaced.length > 0 && keepers.length > 0
      ? [
          `The machine of these volumes is unknown, so they count as lost: ${unplaced.join(", ")}. Their newer files may stay on ${keepers.join(", ")}.`,
        ]
      : []),
    ...views
      .filter(({ doubt }) => doubt)
      .flatMap((view) =>
        doubtOf(
          view,
          claims.filter((claim) => machineOfClaim(views, claim) === view),
        ),
      ),
  ];
}
