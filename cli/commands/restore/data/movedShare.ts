import { FixableError } from "../../../../base/fixableError";
import { placeOf } from "../../../../config/model/storage/shares";
import { savedDirectoryMark } from "../../../../platform/backups/model/claimBackups";
import type { JsonObject } from "../../../../base/json";
import { sharedStorageClass } from "../../../../config/sections/sharedStorage";
import { sharedClaimName, sharedVolumeSpec } from "../../../../config/model/storage/sharedVolume";
import type { DataContext } from "../../../backups/loss/loss";
import { createIfMissing, manifestOf } from "../../../backups/loss/manifest";
import type { LostPart } from "../../../backups/loss/record";
import { pathIn, shareAt } from "../../../backups/recovery/sharePlaces";

/** Gives the namespace of a backup a temporary claim of its new place: no other namespace can read that backup. */
export async function claimNewPlace(
  context: DataContext,
  namespace: string,
  { name: prefix = "", place = "" }: LostPart,
): Promise<{ readonly claimName: string; readonly release: () => Promise<void> }> {
  const share = shareAt(context.settings, place);
  if (share === undefined)
    throw new FixableError(
      `${place}: the stack file no longer has this share of the plan`,
      "add it again",
    );
  const claimRef = { namespace, name: `${prefix}-${sharedClaimName(share)}` };
  const [volumeName, size] = [`${namespace}-${claimRef.name}`, { storage: "1Gi" }];
  const access = { accessModes: ["ReadWriteMany"], storageClassName: sharedStorageClass };
  const create = async (kind: string, object: JsonObject): Promise<string> => {
    const whole = { apiVersion: "v1", kind, ...object };
    const manifest = { ...manifestOf(whole, `${kind.toLowerCase()}s`), object: whole };
    await createIfMissing(context, manifest);
    return manifest.path;
  };
  const labels = { "pod-security.kubernetes.io/enforce": "baseline" };
  await create("Namespace", { metadata: { name: namespace, labels } });
  const volume = await create("PersistentVolume", {
    metadata: { name: volumeName },
    spec: { ...access, capacity: size, claimRef, ...sharedVolumeSpec(share) },
  });
  const claim = await create("PersistentVolumeClaim", {
    metadata: {
      ...claimRef,
      annotations: { [savedDirectoryMark]: pathIn(placeOf(share), place) ?? "." },
    },
    spec: { ...access, volumeName, resources: { requests: size } },
  });
  const release = async (): Promise<void> => {
    for (const path of [volume, claim]) await context.cluster.remove(path);
  };
  return { claimName: claimRef.name, release };
}
