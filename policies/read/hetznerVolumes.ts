import type { ResourceValidationArgs } from "@pulumi/policy";
import { hetznerStorageClasses, VolumeLedger } from "../../config/cost/volumeLedger";
import { nameList } from "../engine/nameList";
import type { Report } from "../engine/rule";
import { known, collectUnknowns, unchecked } from "../engine/unknown";

/** Volumes of the run, shared by the rules for their number and their cost. */
export const programVolumes = new VolumeLedger({ known, collectUnknowns, unchecked });

/** Setting of all rules for volumes. */
export const storageClasses = nameList(
  "Storage classes of Hetzner volumes, besides those of the program.",
  ...hetznerStorageClasses,
);

/**
 * Reports the resource that exceeds a limit of volumes.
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
    collectUnknowns([
      () => {
        programVolumes.count(resource);
      },
      () => {
        const total = programVolumes.totalAt(resource.urn, configuredClasses);
        if (total === undefined || total <= limit) return;
        report({
          subject: `'${resource.name}' (${resource.type})`,
          actual: `raises the program to ${total} Hetzner volumes`,
          expected: `${limit} ${wording}`,
          allowedBy: setting === undefined ? undefined : { [setting]: total },
        });
      },
    ]);
  };
}
