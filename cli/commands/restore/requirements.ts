import { deployedStackOf } from "../../../config/deployed/changes/deployedSettings";
import { nodeKeyName } from "../../../config/problems/workerPaths";
import { allNodes } from "../../../config/model/nodes/allNodes";
import { fixedSettingProblems } from "../../../config/deployed/changes/fixedSettings";
import { hasGpu } from "../../../config/model/nodes/labels";
import { hasAccountAt } from "../../../config/model/nodes/topology";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import type { Settings } from "../../../config/sections/settings";
import type { Loss } from "../../backups/loss/loss";
import { maskSecrets } from "../../base/terminal/printable";
import { foreignLan, soldOut } from "../../deploy/nodes/newMachines";
import { type CheckContext, findingText } from "../../health/checks/check";
import { runChecks } from "../../health/checks/runChecks";
import { bucket } from "../../health/doctor/bucket";
import { hetznerTokens } from "../../health/doctor/hetznerTokens";
import { iommuGroups } from "../../health/doctor/iommuGroups";
import { proxmoxHosts } from "../../health/doctor/proxmoxHosts";
import { proxmoxToken } from "../../health/doctor/proxmoxToken";
import { secretsSet } from "../../health/doctor/secretsSet";
import { claimsWithoutRoom } from "../../health/doctor/space";
import { qualifiedName } from "../../stack/cluster/objects";
import { outputsOf, type Resource } from "../../stack/state/resources";
import type { RestoreRun } from "./context";
import { findingsOfNew } from "./ownMachines";
import type { Views } from "./vendors";

/* What would stop a restore halfway. It is checked before the question. */

/** The names, IDs and addresses of new machines must be free, or exist. */
function conflictsOf(
  settings: Pick<Settings, "nodes" | "addedWorkers">,
  created: readonly string[],
  { vps, home }: Views,
): readonly string[] {
  return allNodes(settings).flatMap((node, index) => {
    if (!created.includes(node.name)) return [];
    const keyOf = (below: string): string => nodeKeyName(settings, index, below);
    const orImport = "If it belongs to this stack, run 'hybrid recover'";
    if (node.site === "home") {
      if (node.machine !== undefined) return [];
      const guest = home?.guests.find(({ vmid }) => vmid === node.vmId);
      return guest
        ? `${keyOf(".vmId")}: the guest '${guest.name ?? ""}' has this ID, got ${node.vmId}. Fix: choose another one. ${orImport}`
        : [];
    }
    if (vps?.objects[resourceType.server]?.some(({ name }) => name === node.name)) {
      return `${keyOf(".name")}: a server has this name, got "${node.name}". Fix: choose another one. ${orImport}`;
    }
    const wanted = node.primaryIpv4?.id;
    if (
      wanted === undefined ||
      vps?.objects[resourceType.primaryIp]?.some(({ id }) => id === wanted)
    )
      return [];
    return `${keyOf(".primaryIpv4")}: the Hetzner project lacks this address, got the ID ${wanted}. Fix: remove the key, and the server gets a new address`;
  });
}

/** @param created the nodes that get a new machine @returns the problems, each with its fix */
export async function unmetRequirements(
  run: RestoreRun,
  created: readonly string[],
  views: Views,
): Promise<readonly string[]> {
  const { settings } = run;
  const checks = [secretsSet, hetznerTokens, proxmoxToken, proxmoxHosts, bucket].filter(
    ({ site }) => site === undefined || hasAccountAt(settings, site),
  );
  const secrets = Object.values(await run.secrets());
  const findings = [
    ...(await runChecks(run, checks)).filter(({ outcome }) => outcome !== "ok"),
    ...findingsOfNew(views.machines ?? [], created).filter(({ outcome }) => outcome === "problem"),
  ].map((finding) => maskSecrets(findingText(finding), secrets));
  if (findings.length > 0) return findings;
  const silent = Object.entries(views.silence).map(
    ([site, cause]) => `${site}: ${cause}. Fix: hybrid doctor`,
  );
  return [
    ...silent,
    ...conflictsOf(settings, created, views),
    ...(await soldOut(run, created)),
    ...(await foreignLan(run, created)),
  ];
}

/** Too little room only warns: the other applications can be restored. @param loss default: no disk survives */
export async function roomNotes(
  run: RestoreRun,
  loss?: Pick<Loss, "storage" | "lostClaims">,
): Promise<readonly string[]> {
  const kept = loss?.storage.claims.filter(
    (claim) => !loss.lostClaims.includes(qualifiedName(claim)),
  );
  const findings = await claimsWithoutRoom(run, () => Promise.resolve(kept ?? []));
  return findings.map((finding) => `warning: ${findingText(finding)}`);
}

/** A GPU that shares its IOMMU group only warns. @param created the nodes that get a new machine */
export async function gpuNotes(
  run: CheckContext,
  created: readonly string[],
): Promise<readonly string[]> {
  if (!allNodes(run.settings).some((node) => hasGpu(node) && created.includes(node.name)))
    return [];
  return (await runChecks(run, [iommuGroups]))
    .filter(
      ({ outcome, node }) => outcome !== "ok" && (node === undefined || created.includes(node)),
    )
    .map((finding) => `warning: ${findingText(finding)}`);
}

/** The edits of the stack file that the surviving resources cannot take, such as another datastore for the volumes. */
export function refusedEdits(
  { settings }: RestoreRun,
  surviving: readonly Resource[],
): readonly string[] {
  const byUrn = surviving.map(
    (resource) => [resource.urn, { type: resource.type, outputs: outputsOf(resource) }] as const,
  );
  return fixedSettingProblems(settings, deployedStackOf(Object.fromEntries(byUrn))).map(
    ({ path, message, fix }) => `hybrid:${path}: ${message}. Fix: ${fix}`,
  );
}
