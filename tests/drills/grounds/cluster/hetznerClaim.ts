import { nodeAnnotation } from "../../../../platform/backups/components/claims/search";
import type { Owner, Typed } from "../../harness/owner";
import { programOf } from "../daemons/prerequisites";

/** Creates a claim on the first VPS, as Helm or Flux would. The annotation stands in for a pod. */
export function createClaim(owner: Owner, namespace: string, name: string): Promise<Typed> {
  const claim = {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { namespace, name, annotations: { [nodeAnnotation]: "main-vps-0" } },
    spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "10Gi" } } },
  };
  return owner.shell(`${programOf("kubectl")} create -f -`, {}, JSON.stringify(claim));
}
