import type { ResourceValidationArgs } from "@pulumi/policy";
import { hetznerStorageClasses } from "../../config/model/cost/storageClasses";
import { sum } from "../../config/base/sum";
import { resourceType } from "../../config/base/pulumi/resourceTypes";
import { currentStack } from "../engine/currentStack";
import { type Exempting, isExempt } from "../engine/exemptions";
import { nameList } from "../engine/nameList";
import { shownResource } from "../engine/namedResource";
import { programVolumes } from "./volumes/programVolumes";

type Inputs = readonly ResourceValidationArgs[];

/** Setting of all rules for volumes. */
export const storageClasses = nameList(
  "Storage classes of Hetzner volumes, besides those of the program.",
  ...hetznerStorageClasses,
);

/** The programs in which `hetzner-volumes-are-capped` has found too many volumes. */
export const aboveCap = new WeakSet<Inputs>();

export interface HetznerVolumes {
  readonly total: number;
  /** The number of those that Kubernetes creates for claims. */
  readonly claimed: number;
  /** The resource that has registered last of those with a volume. */
  readonly last: ResourceValidationArgs | undefined;
  /** Throws if a value is unknown in this preview. */
  readonly requireAll: () => void;
}

/** The volumes at Hetzner, without those of the resources that the settings of a rule exempt. */
export function hetznerVolumes(
  inputs: Inputs,
  settings: Exempting & { readonly storageClasses: readonly string[] },
): HetznerVolumes {
  const { exemptions = [] } = settings;
  const exempt = inputs.filter((resource) => isExempt(exemptions, shownResource(resource)));
  // The objects of a `Chart` register only once the cluster exists.
  const counts = ({ urn, opts }: ResourceValidationArgs): boolean =>
    !exempt.some((resource) => resource.urn === urn || resource.urn === opts.parent);
  const { counted, requireAll } = programVolumes(
    inputs,
    currentStack().statedVolumes,
    settings.storageClasses,
  );
  const claims = counted.filter(({ place, resource }) => place === "vps" && counts(resource));
  const direct = inputs.filter((resource) => resource.type === resourceType.volume).filter(counts);
  const owners = new Set([...direct, ...claims.map(({ resource }) => resource)]);
  const claimed = sum(claims.map(({ count }) => count));
  return {
    total: direct.length + claimed,
    claimed,
    last: inputs.findLast((resource) => owners.has(resource)),
    requireAll,
  };
}
