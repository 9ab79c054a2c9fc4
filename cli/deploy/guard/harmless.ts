import { isKeptNamespace } from "../../../migrations/state/keptNamespace";
import { savedDirectoryMark } from "../../../platform/backups/model/claimBackups";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { valueAt } from "../../../base/values";
import { isRetained, type PlannedResource } from "./plan";
import { isSharedAccess } from "./protectedTypes";

/** Generated values on which no data depends, by URN. A later run creates a new one for both of its users. */
const renewable: readonly RegExp[] = [
  /hybrid:(app:App|feature:\w+)\$[^$]*:RandomPassword::.*-digest-salt$/,
  /:feature:(buckets|postgres)\$.*:RandomPassword::/,
  /:feature:login\$.*:RandomPassword::.*-login-(client|cookie)-/,
  /:feature:tenants\$.*:RandomBytes::.*-deploy-key$/,
];

/** Whether a plan deletes a resource of a protected type, and loses nothing by it. */
export function isHarmless(resource: PlannedResource): boolean {
  const { urn, type, action, before, after } = resource;
  // The claim through which a share is backed up follows it to another disk.
  if (action === "replace" && type === resourceType.claim)
    return (
      isSharedAccess(resource) &&
      valueAt(after?.inputs, "metadata", "annotations", savedDirectoryMark) !== undefined
    );
  if (action !== "delete" || before?.isProtected === true) return false;
  if (isKeptNamespace(urn)) return isRetained(resource);
  // The plan names the end of these backups. No file is deleted.
  if (urn.includes("hybrid:backup:Exports$"))
    return isSharedAccess(resource) || isRetained(resource);
  if (isSharedAccess(resource)) return urn.includes(`${resourceType.app}$`);
  return renewable.some((pattern) => pattern.test(urn));
}
