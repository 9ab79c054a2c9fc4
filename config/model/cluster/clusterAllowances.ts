import type { Settings } from "../../sections/settings";
import type { PlannedFeature } from "../plans/plan";
import { claimsOfPlan } from "../plans/planClaims";
import { hasVendor } from "../nodes/topology";
import {
  type Allowance,
  bySubject,
  exactRoom,
  hetznerClassesOf,
  statedAllowances,
  subjectOfKey,
} from "../storage/allowances";

/* The allowances of volumes at Hetzner that follow from the settings. */

function featureAllowances(
  { key, plan }: PlannedFeature,
  settings: Settings,
): readonly Allowance[] {
  const classes = hetznerClassesOf(settings);
  const claims = claimsOfPlan(plan, settings.helmValues).filter(({ storageClass }) =>
    classes.includes(storageClass),
  );
  const own = bySubject(claims).map(([subject, parts]): Allowance => ({
    ...subjectOfKey(subject),
    ...exactRoom(parts.map(({ sizeGiB }) => sizeGiB)),
    source: "feature",
    owner: key,
  }));
  const ofTenants = (plan.tenantVolumes ?? []).map(({ tenant, ...room }): Allowance => ({
    ...room,
    source: "tenant",
    owner: tenant,
  }));
  return [...own, ...ofTenants.filter(({ storageClass }) => classes.includes(storageClass))];
}

/** Those of the features, of the tenants, and of `hybrid:hetznerVolumes`. */
export const platformAllowances = (settings: Settings): readonly Allowance[] =>
  hasVendor(settings, "hetzner")
    ? [
        ...(settings.features ?? []).flatMap((feature) => featureAllowances(feature, settings)),
        ...statedAllowances(settings),
      ]
    : [];
