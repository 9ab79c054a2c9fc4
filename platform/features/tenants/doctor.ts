import { type Check, type Finding, ok, problem } from "../../../cli/health/checks/check";
import { restoreFirst } from "../../../cli/health/doctor/unfinishedRestore";
import { persistentVolumes } from "../../../cli/health/doctor/volumes";
import { nameOf, phaseOf } from "../../../cli/stack/cluster/objects";
import { twinOf } from "../../../cli/stack/vendors/diskIdentity";
import type { PersistentVolume } from "../../../base/kubernetes/kinds/builtIn";
import { namespaceOf } from "./requests";

const deletion = JSON.stringify({ spec: { persistentVolumeReclaimPolicy: "Delete" } });

function deletionFix(volume: PersistentVolume, volumes: readonly PersistentVolume[]): string {
  const [name, twin] = [nameOf(volume), twinOf(volume, volumes)];
  if (twin !== undefined) return `keep its disk, which the volume ${nameOf(twin)} also uses`;
  if (volume.spec?.persistentVolumeReclaimPolicy === "Delete")
    return `its deletion has not ended: kubectl describe pv ${name}`;
  return `if the tenant does not need its data: kubectl patch pv ${name} -p '${deletion}'`;
}

/** The volumes of the claims that tenants have deleted. @param restore the step of an unfinished restore */
export function releasedFindings(
  volumes: readonly PersistentVolume[],
  restore?: string,
): readonly Finding[] {
  const findings = volumes.flatMap((volume) => {
    const claim = volume.spec?.claimRef;
    if (phaseOf(volume) !== "Released" || !claim?.namespace?.startsWith(namespaceOf(""))) return [];
    const size = volume.spec?.capacity?.["storage"] ?? "";
    return problem(
      `${claim.namespace}/${claim.name ?? ""}`,
      `the claim is deleted, and its volume of ${size} stays`,
      restore ?? deletionFix(volume, volumes),
    );
  });
  return findings.length > 0 ? findings : [ok("volumes", "no volume of a deleted claim")];
}

const checks: readonly Check[] = [
  {
    name: "tenants",
    run: async (context) =>
      releasedFindings(await persistentVolumes(context), await restoreFirst(context)),
  },
];

export default checks;
