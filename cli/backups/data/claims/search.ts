import {
  nodeAnnotation,
  provisionerAnnotation,
  provisionerSites,
  type SearchSettings,
} from "../../../../platform/backups/components/claims/search";
import { uniqueBy } from "../../../../base/uniqueBy";
import { ownValue } from "../../../../base/values";
import { backupMark, databaseLabel } from "../../../../platform/backups/model/claimBackups";
import type { Report } from "../../../../platform/backups/model/reports";
import type { Namespace, PersistentVolumeClaim } from "../../../../base/kubernetes/kinds/builtIn";
import type { KubernetesObject } from "../../../../base/kubernetes/kinds/live";
import type { Site } from "../../../../config/sections/settings";
import { sharedStorageClass } from "../../../../config/sections/sharedStorage";
import {
  annotationOf,
  isDeleted,
  labelOf,
  nameOf,
  namespaceOf,
  phaseOf,
  storageClassOf,
} from "../../../stack/cluster/objects";

/** A claim, or the database of a cluster of CloudNativePG. */
export interface FoundClaim {
  readonly kind: Report["kind"];
  readonly namespace: string;
  readonly name: string;
  readonly site: Site;
  /** False if only its backups are left. */
  readonly isBackedUp: boolean;
}

export const reportKeyOf = ({
  kind,
  namespace,
  name,
}: Omit<FoundClaim, "site" | "isBackedUp">): string => `${kind}.${namespace}.${name}`.slice(0, 253);

const markOf = (object: KubernetesObject | undefined): string =>
  (annotationOf(object, backupMark) || labelOf(object, backupMark)).toLowerCase();

function isSelected(
  claim: PersistentVolumeClaim,
  namespace: Namespace | undefined,
  skipped: readonly string[],
): boolean {
  if (phaseOf(claim) !== "Bound" || isDeleted(claim) || isDeleted(namespace)) return false;
  const mark = markOf(claim);
  if (["true", "false", "application"].includes(mark)) return mark === "true";
  const isEphemeral = (claim.metadata?.ownerReferences ?? []).some(({ kind }) => kind === "Pod");
  return (
    markOf(namespace) !== "false" &&
    !skipped.includes(namespaceOf(claim)) &&
    storageClassOf(claim) !== sharedStorageClass &&
    !isEphemeral
  );
}

export function siteOfClaim(
  claim: PersistentVolumeClaim | undefined,
  { nodeSites, defaultSite }: Omit<SearchSettings, "skipped">,
): Site {
  const driver = annotationOf(claim, provisionerAnnotation);
  const node = annotationOf(claim, nodeAnnotation);
  return ownValue(provisionerSites, driver) ?? ownValue(nodeSites, node) ?? defaultSite;
}

export interface Listed {
  readonly namespaces: readonly Namespace[];
  readonly claims: readonly PersistentVolumeClaim[];
  readonly reports: readonly Report[];
}

/** What `searchProgram` selects in the nightly job, and what that job has saved before in a namespace that exists. */
export function findClaims(
  { namespaces, claims, reports }: Listed,
  { skipped, nodeSites, defaultSite }: SearchSettings,
): readonly FoundClaim[] {
  const byName = new Map(namespaces.map((namespace) => [nameOf(namespace), namespace]));
  const former = reports
    .filter(({ owner, lastSuccess }) => lastSuccess !== undefined && byName.has(owner))
    .map(({ kind, owner, name }) => ({
      kind,
      namespace: owner,
      name,
      site: defaultSite,
      isBackedUp: false,
    }));
  const current = claims
    .filter((claim) => isSelected(claim, byName.get(namespaceOf(claim)), skipped))
    .map((claim): FoundClaim => {
      const cluster = labelOf(claim, databaseLabel);

      return {
        kind: cluster === "" ? "volumes" : "database",
        namespace: namespaceOf(claim),
        name: cluster || nameOf(claim),
        site: siteOfClaim(claim, { nodeSites, defaultSite }),
        isBackedUp: true,
      };
    });
  return uniqueBy([...former, ...current], reportKeyOf);
}
