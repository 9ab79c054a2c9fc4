import { recordName } from "../../../config/run/restoreRun";
import { mergeJson, objectAt } from "../../../base/json";
import type { PersistentVolume } from "../../../base/kubernetes/kinds/builtIn";
import { boundPolicy } from "../../../base/kubernetes/object";
import { parseQuantity } from "../../../base/quantity";
import { nameOf, phaseOf, qualifiedName, requestedSize } from "../../stack/cluster/objects";
import { handleOfVolume, placeOfHandle, placeOfVolume } from "../../stack/vendors/diskIdentity";
import { claimOfVolume, type DataContext } from "../loss/loss";
import { createIfMissing, type Manifest, manifestOf, patch } from "../loss/manifest";

/* A claim binds the volume that names it, but only if that is sufficient. Otherwise Kubernetes provisions an empty one. */

const labels = { [recordName]: "offered" };

export const capacityOf = (volume: PersistentVolume): number =>
  parseQuantity(volume.spec?.capacity?.["storage"] ?? "") ?? 0;

/** Tells the disk of a PersistentVolume from its copies. */
export function diskTitle(volume: PersistentVolume): string {
  const [handle, place] = [handleOfVolume(volume), placeOfVolume(volume)];
  const atProxmox = placeOfHandle(handle);
  if (atProxmox) return [atProxmox.volid, atProxmox.host].filter(Boolean).join(" on ");
  if (handle !== "") return `${nameOf(volume)}, Hetzner volume ${handle}`;
  return [nameOf(volume), place].filter(Boolean).join(" on ");
}

/** Refuses such a claim while its volume is unbound. It outlasts the restore, because Flux can create claims later. */
export const claimPolicy = boundPolicy(
  "ValidatingAdmissionPolicy",
  { name: `${recordName}-disks` },
  {
    validationActions: ["Deny"],
    paramRef: { selector: { matchLabels: labels }, parameterNotFoundAction: "Allow" },
  },
  {
    paramKind: { apiVersion: "v1", kind: "PersistentVolume" },
    matchConstraints: {
      resourceRules: [
        {
          apiGroups: [""],
          apiVersions: ["v1"],
          resources: ["persistentvolumeclaims"],
          operations: ["CREATE"],
        },
      ],
    },
    variables: [
      { name: "disk", expression: "dyn(params.spec)" },
      { name: "claim", expression: "dyn(object.spec)" },
    ],
    validations: [
      {
        expression: `!has(variables.disk.claimRef) || has(variables.disk.claimRef.uid)
          || variables.disk.claimRef.?namespace.orValue('') != request.namespace || variables.disk.claimRef.?name.orValue('') != object.metadata.name
          || !quantity(variables.claim.resources.requests.storage).isGreaterThan(quantity(variables.disk.capacity.storage))
            && variables.claim.accessModes.all(mode, mode in variables.disk.accessModes)
            && ['volumeMode', 'storageClassName'].all(key, !(key in variables.claim) || variables.claim[key] == variables.disk[key])
            && variables.claim.?volumeName.orValue(params.metadata.name) == params.metadata.name`,
        messageExpression:
          "'its surviving volume %s does not satisfy it. Fix: request at most %s of the class %s, as %s and %s, and raise the size later'.format([params.metadata.name, variables.disk.capacity.storage, variables.disk.storageClassName, variables.disk.accessModes[0], variables.disk.volumeMode])",
        reason: "Forbidden",
      },
    ],
  },
);

/** Reserves a surviving disk for its claim, also after another claim has had it. */
export async function offerDisk(context: DataContext, volume: PersistentVolume): Promise<void> {
  const object = objectAt(mergeJson(volume, { metadata: { labels } }));
  const manifest = { ...manifestOf(volume, "persistentvolumes"), object };
  await createIfMissing(context, manifest);
  if (phaseOf(await context.cluster.find(manifest.path)) !== "Released") return;
  const claimRef = { ...volume.spec?.claimRef, uid: null, resourceVersion: null };
  await patch(context, manifest.path, { spec: { claimRef } });
}

/** A claim in a backup can request a size that its disk had not reached. Any other object stays as it is. */
export function fitted(manifest: Manifest, volumes: readonly PersistentVolume[]): Manifest {
  const { object } = manifest;
  const volume = volumes.find((candidate) => claimOfVolume(candidate) === qualifiedName(object));
  const bytes = parseQuantity(requestedSize(object)) ?? 0;
  if (volume === undefined || bytes <= capacityOf(volume)) return manifest;
  const spec = { resources: { requests: volume.spec?.capacity ?? {} } };
  return { ...manifest, object: objectAt(mergeJson(object, { spec })) };
}
