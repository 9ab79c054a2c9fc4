import { type Json, type JsonObject, textAt, valueAt } from "../../../base/json";
import { nearest } from "../../../base/nearest";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { uniqueBy } from "../../../base/uniqueBy";
import { minorOf } from "../../../base/versions";
import { previousTalos } from "../../../catalog/talosVersions";
import {
  canCreate,
  type FileFault,
  fileFault,
  type MachineFile,
  machineFilesOf,
} from "../../model/nodes/bootFiles";
import { bootSettingsOf } from "../../model/nodes/bootSettings";
import { etcdFlags, flagObstacle } from "../../model/nodes/etcdFlags";
import { placedPatchesFor } from "../../model/nodes/patches";
import { editFix, removalFix, settingFix } from "../../problems/fix";
import { formatValue, type Problem } from "../../problems/problem";
import { type Check, nodesOf } from "../common/check";

/* Talos validates none of this. It accepts such a patch, and fails at the next boot, which can be weeks later. */

export const bootFinding = "nodes-can-boot";

interface Patch {
  readonly patch: Json;
  readonly path: string;
}

const noBoot = "the node would not finish its next boot";

function fileProblem({ op, path: file }: MachineFile, fault: FileFault, at: string): Problem {
  const finding = { name: bootFinding } as const;
  const toCreate = settingFix(`${at}.op`, "create");
  const toVar = editFix(
    `move the file of hybrid:${at} below /var and give it 'op: create', or remove the entry`,
  );
  switch (fault) {
    case "operation": {
      const message = `expected create, overwrite or append, got ${op === "" ? "none" : formatValue(op)}; ${noBoot}`;
      return { path: `${at}.op`, message, ...(canCreate(file) ? toCreate : toVar), finding };
    }
    case "outsideVar": {
      const message = `expected a file below /var, got ${formatValue(file)}; Talos creates none elsewhere, so ${noBoot}`;
      return { path: `${at}.path`, message, ...toVar, finding };
    }
    case "missing":
      return {
        path: `${at}.path`,
        message: `expected a file that a new node has, got ${formatValue(file)}; '${op}' needs an existing file, and without it ${noBoot}`,
        ...(canCreate(file) ? toCreate : toVar),
        // An extension can have the file.
        finding: { ...finding, subject: `file '${file}'` },
      };
  }
}

function fileProblems(patches: readonly Patch[]): readonly Problem[] {
  const files = machineFilesOf(patches.map(({ patch }) => patch));
  return files.flatMap((file) => {
    const fault = fileFault(file, files);
    const [document, entry] = file.place;
    const at = `${patches[document]?.path ?? ""}.machine.files[${entry}]`;
    return fault === undefined ? [] : fileProblem(file, fault, at);
  });
}

/** Without `talosVersion`, a deployed cluster keeps its Talos, and only the state has that. */
const runsPreviousTalos = (resource: JsonObject): boolean =>
  resource["type"] === resourceType.hybridCluster &&
  minorOf(textAt(resource, "inputs", "cluster", "talosVersion")) === minorOf(previousTalos);

function flagProblems(
  patches: readonly Patch[],
  talosVersion: string,
  isAssumed: boolean,
): readonly Problem[] {
  const flags = bootSettingsOf(patches.map(({ patch }) => patch)).etcdFlags;
  return [...flags.keys()].flatMap((flag): readonly Problem[] => {
    const keys = ["cluster", "etcd", "extraArgs", flag];
    const source = patches.findLast(({ patch }) => valueAt(patch, ...keys) !== undefined);
    const path = [source?.path, ...keys].join(".");
    const got = `got ${formatValue(flag)}`;
    const impact = "etcd would not start at the next boot";
    const obstacle = flagObstacle(flag, talosVersion);
    if (obstacle !== undefined) {
      const message = `expected another flag, ${got}; ${obstacle}, so ${impact}`;
      const fault = { path, message, ...removalFix(path), finding: { name: bootFinding } };
      if (!isAssumed || flagObstacle(flag, previousTalos) !== undefined) return [fault];
      const finding = { name: bootFinding, isCreated: runsPreviousTalos };
      return [
        {
          ...fault,
          message: `${message}, unless the cluster runs Talos ${minorOf(previousTalos)}`,
          finding,
        },
      ];
    }
    if (etcdFlags.includes(flag)) return [];
    const similar = nearest(flag.replace(/^-+/, ""), etcdFlags);
    const message = `expected a flag of etcd, ${got}; ${impact}`;
    const fix = similar ? editFix(`rename hybrid:${path} to ${similar}`) : removalFix(path);
    // A later release of etcd can have the flag.
    const finding = { name: bootFinding, subject: `etcd flag '${flag}'` } as const;
    return [{ path, message, ...fix, finding }];
  });
}

/** Rejects the files and the flags of etcd with which a node does not boot. */
export const bootablePatches: Check = (settings, written) => {
  const isAssumed = valueAt(written as Json, "cluster", "talosVersion") === undefined;
  const problems = nodesOf(settings).flatMap(({ node }) => {
    const patches = placedPatchesFor(node, settings.talosPatches) as readonly Patch[];
    const version = settings.cluster?.talosVersion ?? "";
    return [
      ...fileProblems(patches),
      ...(node.role === "controlplane" ? flagProblems(patches, version, isAssumed) : []),
    ];
  });
  return uniqueBy(problems, ({ path }) => path);
};
