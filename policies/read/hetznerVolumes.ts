import type { ResourceValidationArgs } from "@pulumi/policy";
import { hetznerStorageClasses } from "../../config/model/cost/volumeLedger";
import { sum } from "../../config/base/sum";
import { resourceType } from "../../config/base/pulumi/resourceTypes";
import { currentStack } from "../engine/currentStack";
import { nameList } from "../engine/nameList";
import type { Report } from "../engine/rule";
import { programInputs } from "../engine/program";
import { declaredClasses } from "./volumes/classes";
import { earlierVolumes } from "./volumes/earlierVolumes";
import { programVolumes, type Volumes } from "./volumes/programVolumes";
import { requestersOf } from "./volumes/requests";
import { collectUnknowns, known } from "../engine/unknown";

/** The claims at Hetzner, and the number of volumes with some of them. */
function atHetzner(resources: readonly ResourceValidationArgs[], classes: readonly string[]) {
  const { counted } = programVolumes(resources, currentStack().statedVolumes, classes);
  const claims = counted.filter(({ place }) => place === "vps");
  const direct = resources.filter(({ type }) => type === resourceType.volume).length;
  const totalOf = (some: readonly Volumes[] = claims): number =>
    direct + sum(some.map(({ count }) => count));
  return { claims, totalOf };
}

/** Setting of all rules for volumes. */
export const storageClasses = nameList(
  "Storage classes of Hetzner volumes, besides those of the program.",
  ...hetznerStorageClasses,
);

/**
 * Reports the resource that exceeds a limit of volumes, before it is created. That can be the class of earlier claims.
 *
 * @param wording text after the limit in the message, such as "at most"
 * @param setting name of the limit, where the message offers to raise it
 */
export function volumesAbove(
  wording: string,
  setting?: string,
): (
  resource: ResourceValidationArgs,
  limit: number,
  configuredClasses: readonly string[],
  report: Report,
) => void {
  return (resource, limit, configuredClasses, report) => {
    const { all, requireAll } = requestersOf(resource);
    const hasNoClass = known(() => declaredClasses(resource))?.value.length === 0;
    if (all.length === 0 && hasNoClass && resource.type !== resourceType.volume) return;
    const { resources } = programInputs;
    const { claims, totalOf } = atHetzner(resources, configuredClasses);
    const [total, others] = [totalOf(), resources.filter(({ urn }) => urn !== resource.urn)];
    if (total > limit && total > atHetzner(others, configuredClasses).totalOf()) {
      report({
        subject: `'${resource.name}' (${resource.type})`,
        actual: `raises the program to ${total} Hetzner volumes`,
        expected: `${limit} ${wording}`,
        ...(setting !== undefined && {
          allowedBy: { [setting]: total },
          earlierVolumes: earlierVolumes(claims, "hetzner", (some) => totalOf(some) > limit),
        }),
      });
    }
    collectUnknowns([requireAll, () => void declaredClasses(resource)]);
  };
}
