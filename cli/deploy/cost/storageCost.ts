import type { PersistentVolume } from "../../../base/kubernetes/kinds/builtIn";
import { sum } from "../../../base/sum";
import { allowanceBillables } from "../../../config/model/cost/allowanceCost";
import type { Billable } from "../../../config/model/cost/billable";
import { volumeGb } from "../../../config/model/cost/quantity";
import { allowancesOf } from "../../../platform/apps/model/allowances";
import { allowanceKey, hetznerClassesOf } from "../../../config/model/storage/allowances";
import type { Settings } from "../../../config/sections/settings";

/** The key of the allowance that its claim takes from; undefined for a retained volume without a claim. */
function keyOf({ spec, status }: PersistentVolume): string | undefined {
  const namespace = spec?.claimRef?.namespace;
  if (namespace === undefined || status?.phase === "Released") return undefined;
  return allowanceKey({ namespace, storageClass: spec?.storageClassName ?? "" });
}

const billableOf = ({ metadata, spec }: PersistentVolume): Billable => ({
  kind: "volume",
  name: `of ${spec?.claimRef?.namespace ?? metadata?.name ?? ""}`,
  sizeGb: volumeGb(spec?.capacity?.["storage"]) ?? 0,
});

const gbOf = (billables: readonly Billable[]): number =>
  sum(billables.map((billable) => ("sizeGb" in billable ? billable.sizeGb : 0)));

/**
 * The allowances of a stack file, as the policy pack prices them. Existing volumes count where they cost more.
 *
 * @param volumes the PersistentVolumes of the cluster
 */
export function storageBillables(
  settings: Settings,
  volumes: readonly PersistentVolume[] = [],
): readonly Billable[] {
  const allowances = allowancesOf(settings);
  const classes = hetznerClassesOf(settings);
  const atHetzner = volumes.filter(({ spec }) => classes.includes(spec?.storageClassName ?? ""));
  const keys = new Set([...allowances.map(allowanceKey), ...atHetzner.map(keyOf)]);
  return [...keys].flatMap((key) => {
    const allowed = allowanceBillables(
      allowances.filter((allowance) => allowanceKey(allowance) === key),
    );
    const existing = atHetzner.filter((volume) => keyOf(volume) === key).map(billableOf);
    return gbOf(existing) > gbOf(allowed) ? existing : allowed;
  });
}
