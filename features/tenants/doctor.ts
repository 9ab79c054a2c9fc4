import { type Check, type Finding, ok, problem } from "../../cli/health/checks/check";
import { restoreFirst } from "../../cli/health/doctor/unfinishedRestore";
import { persistentVolumes } from "../../cli/health/doctor/volumes";
import { twinOf } from "../../cli/stack/vendors/diskIdentity";
import { type JsonObject, textAt } from "../../config/base/json";
import { namespaceOf } from "./requests";

const deletion = JSON.stringify({ spec: { persistentVolumeReclaimPolicy: "Delete" } });

function deletionFix(volume: JsonObject, volumes: readonly JsonObject[]): string {
  const [name, twin] = [textAt(volume, "metadata", "name"), twinOf(volume, volumes)];
  if (twin !== undefined)
    return `keep its disk, which the volume ${textAt(twin, "metadata", "name")} also uses`;
  if (textAt(volume, "spec", "persistentVolumeReclaimPolicy") === "Delete")
    return `its deletion has not ended: kubectl describe pv ${name}`;
  return `if the tenant does not need its data: kubectl patch pv ${name} -p '${deletion}'`;
}

/** The volumes of the claims that tenants have deleted. @param restore the step of an unfinished restore */
export function releasedFindings(
  volumes: readonly JsonObject[],
  restore?: string,
): readonly Finding[] {
  const findings = volumes.flatMap((volume) => {
    const claim = (key: string): string => textAt(volume, "spec", "claimRef", key);
    const isReleased = textAt(volume, "status", "phase") === "Released";
    if (!isReleased || !claim("namespace").startsWith(namespaceOf(""))) return [];
    return problem(
      `${claim("namespace")}/${claim("name")}`,
      `the claim is deleted, and its volume of ${textAt(volume, "spec", "capacity", "storage")} stays`,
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
