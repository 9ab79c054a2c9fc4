import { sum } from "../../../../base/sum";
import { hetznerPrices } from "../../../../config/model/cost/hetznerPrices";
import { containers, type Workload } from "../../grounds/ownCode/workloads";

/* The verdict and the cost that policies/README.md promises, for a cluster whose core site is the VPS. */

export const maximumVpsGib = 20;

/** Hetzner has no smaller volume. */
const smallestGb = 10;
const eurosPerGb = hetznerPrices.volumeGb[0]?.price.amount ?? Number.NaN;

/** Of the volumes at Hetzner. The namespace of the workloads has the same number and size as its allowance. */
export interface Limits {
  readonly volumes: number;
  readonly gib: number;
  readonly euros: number;
}

export function brokenRules(workload: Omit<Workload, "name">): readonly string[] {
  const { container, podSite, volumeSite, replicas, gib } = workload;
  const isCritical = container === containers.authentik;
  const hasMuchData = volumeSite === "vps" && replicas * gib > maximumVpsGib;
  const isHeavy = container === containers.gitea || (hasMuchData && !isCritical);
  const isBroken = {
    "storage-belongs-to-its-site": podSite !== volumeSite,
    "critical-services-stay-on-vps": isCritical && podSite === "home",
    "heavy-services-stay-at-home": isHeavy && podSite === "vps",
  };
  return Object.entries(isBroken).flatMap(([rule, broken]) => (broken ? [rule] : []));
}

/** The size of each volume at Hetzner. */
const hetznerSizes = (workloads: readonly Workload[]): readonly number[] =>
  workloads
    .filter(({ volumeSite }) => volumeSite === "vps")
    .flatMap(({ replicas, gib }) => Array.from({ length: replicas }, () => gib));

/** The most expensive use of the allowance that the workloads need. */
export function storageEuros(workloads: readonly Workload[]): number {
  const sizes = hetznerSizes(workloads);
  if (sizes.length === 0) return 0;
  return eurosPerGb * (smallestGb * (sizes.length - 1) + Math.max(smallestGb, sum(sizes)));
}

/** The lowest limits that the workloads keep. */
export function limitsFor(workloads: readonly Workload[]): Limits {
  const sizes = hetznerSizes(workloads);
  const euros = Math.ceil(storageEuros(workloads) * 100) / 100;
  return { volumes: sizes.length, gib: sum(sizes), euros };
}

/** Each violation as `<rule>: <workload or sum>`, sorted. */
export function violationsOf(workloads: readonly Workload[], limits: Limits): readonly string[] {
  const { volumes, gib, euros } = limitsFor(workloads);
  const isCovered = volumes <= limits.volumes && gib <= limits.gib;
  return [
    ...(isCovered
      ? []
      : [`claims-have-an-allowance: ${volumes} volumes of hcloud-volumes with ${gib} GiB`]),
    ...workloads.flatMap((workload) =>
      brokenRules(workload).map((rule) => `${rule}: ${workload.name}`),
    ),
    ...(volumes > limits.volumes ? [`hetzner-volumes-are-capped: ${volumes} Hetzner volumes`] : []),
    ...(gib > limits.gib ? [`claims-per-site-are-bounded: ${volumes} with ${gib} GiB`] : []),
    ...(euros > limits.euros ? ["monthly-cost-is-within-budget: monthly cost of storage"] : []),
  ].toSorted();
}
