import { z } from "zod";
import { kubernetesObject, type PlannedObject } from "../../../base/kubernetes/object";
import { binarySuffixes } from "../../../base/quantity";
import { valueAt } from "../../../base/values";
import { type Allowance, totalRooms } from "./allowances";

/** Kubernetes prints only this name in a refusal, so it spells the key. */
export const allowanceQuotaName = "hybrid.hetzner-volumes";

/** The admission policies know the program and the commands by this field manager. The owner's objects have another. */
export const allowanceManager = "hybrid-allowances";

/** CEL: the request is from the program or from a command. */
export const isFromAllowanceManager = `'system:masters' in request.userInfo.?groups.orValue([])
  && request.?options.orValue(null) != null && request.options.?fieldManager.orValue('') == '${allowanceManager}'`;

/** A restore puts it on a namespace whose claims the admission policies must not refuse. Only `allowanceManager` can. */
export const allowanceLabel = "hybrid.cluster/hetzner-volumes";

/** With the label on this namespace, the policies also accept each class of Hetzner, and each quota for one. */
export const restoreSwitchNamespace = "kube-system";

const allowancesAnnotation = "hybrid.cluster/allowances";

/** The entries of a ResourceQuota for the claims of one class. */
export const quotaKeys = (
  storageClass: string,
): { readonly count: string; readonly storage: string } => ({
  count: `${storageClass}.storageclass.storage.k8s.io/persistentvolumeclaims`,
  storage: `${storageClass}.storageclass.storage.k8s.io/requests.storage`,
});

/** In the form that the API server returns. */
function sizeQuantity(gibibytes: number): string {
  const bytes = Math.ceil(gibibytes * binarySuffixes.Gi);
  const [suffix, factor] = Object.entries(binarySuffixes).findLast(
    ([, unit]) => bytes > 0 && bytes % unit === 0,
  ) ?? ["", 1];
  return `${bytes / factor}${suffix}`;
}

/** The entries of a ResourceQuota that limit a class. */
export function classLimits(
  storageClass: string,
  count: number,
  totalGiB: number,
): Readonly<Record<string, string>> {
  const keys = quotaKeys(storageClass);
  return { [keys.count]: String(count), [keys.storage]: sizeQuantity(totalGiB) };
}

/** The one quota of a namespace, with the sums of its allowances. */
export function allowanceQuota(namespace: string, all: readonly Allowance[]): PlannedObject {
  const allowances = all.filter((allowance) => allowance.namespace === namespace);
  const limits = totalRooms(allowances).flatMap(({ storageClass, count, totalGiB }) =>
    Object.entries(classLimits(storageClass, count, totalGiB)),
  );
  const annotations = {
    [allowancesAnnotation]: JSON.stringify(allowances),
    "pulumi.com/patchFieldManager": allowanceManager,
  };
  return kubernetesObject({
    apiVersion: "v1",
    kind: "ResourceQuota",
    metadata: { name: allowanceQuotaName, namespace, annotations },
    spec: { hard: Object.fromEntries(limits) },
  });
}

const annotated = z.array(
  z.object({
    namespace: z.string(),
    storageClass: z.string(),
    count: z.number(),
    totalGiB: z.number(),
    source: z.enum(["application", "feature", "tenant", "stated"]),
    owner: z.string(),
    sizesGiB: z.array(z.number()).exactOptional(),
  }),
);

/** The allowances from which `allowanceQuota` has made a quota. None for any other object. */
export function allowancesIn(quota: unknown): readonly Allowance[] {
  if (valueAt(quota, "metadata", "name") !== allowanceQuotaName) return [];
  const text = valueAt(quota, "metadata", "annotations", allowancesAnnotation);
  try {
    return annotated.parse(JSON.parse(String(text)));
  } catch {
    return [];
  }
}
