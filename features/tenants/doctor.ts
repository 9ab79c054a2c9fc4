import { type Check, type Finding, ok, problem } from "../../cli/health/checks/check";
import { persistentVolumes } from "../../cli/health/doctor/volumes";
import { type JsonObject, textAt } from "../../config/base/json";
import { namespaceOf } from "./requests";

const deletion = JSON.stringify({ spec: { persistentVolumeReclaimPolicy: "Delete" } });

/** The volumes of the claims that tenants have deleted. */
export function releasedFindings(volumes: readonly JsonObject[]): readonly Finding[] {
  const findings = volumes.flatMap((volume) => {
    const claim = (key: string): string => textAt(volume, "spec", "claimRef", key);
    const isReleased = textAt(volume, "status", "phase") === "Released";
    if (!isReleased || !claim("namespace").startsWith(namespaceOf(""))) return [];
    return problem(
      `${claim("namespace")}/${claim("name")}`,
      `the claim is deleted, and its volume of ${textAt(volume, "spec", "capacity", "storage")} stays`,
      `if the tenant does not need its data: kubectl patch pv ${textAt(volume, "metadata", "name")} -p '${deletion}'`,
    );
  });
  return findings.length > 0 ? findings : [ok("volumes", "no volume of a deleted claim")];
}

const checks: readonly Check[] = [
  { name: "tenants", run: async (context) => releasedFindings(await persistentVolumes(context)) },
];

export default checks;
