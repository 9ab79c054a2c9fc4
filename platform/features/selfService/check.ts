import { removalFix, settingFix, textFix } from "../../../config/problems/fix";
import { formatValue, type Problem } from "../../../config/problems/problem";
import type { ValidParts } from "../../../config/sections/values/validParts";
import { valueAt } from "../../../base/values";
import { gitlabGroupOf } from "../tenants/gitlab";
import { keycloakIn } from "./kinds/loginClient";
import type { SelfService } from "./schema";

/** The role of a tenant accepts the jobs of its subgroups, also if these are another tenant's. */
export function sharedGroups(tenants: unknown): readonly Problem[] {
  const groups = (Array.isArray(tenants) ? tenants : []).map((tenant) => {
    const written = valueAt(tenant, "gitlab");
    const group = typeof written === "string" ? gitlabGroupOf(written.trim()) : undefined;
    return group && `${group.origin}/${group.path}/`;
  });
  return groups.flatMap((group, index) => {
    const innerIndex = groups.findIndex(
      (candidate, at) => at !== index && group && candidate?.startsWith(group),
    );
    if (innerIndex === -1) return [];
    const path = `tenants[${index}].gitlab`;
    const message = `contains the group of tenants[${innerIndex}], whose jobs can use this tenant's buckets, got ${formatValue(group)}`;
    return [{ path, message, ...textFix("give each tenant a group of its own"), isWarning: true }];
  });
}

export function checkSelfService(
  { database, bucket, loginClient }: ValidParts<SelfService>,
  login: unknown,
): readonly Problem[] {
  if (database === false && bucket === false && loginClient === false) {
    const message = "expected at least one of database, bucket and loginClient, got none";
    return [{ path: "selfService", message, ...removalFix("selfService") }];
  }
  if (loginClient !== true || keycloakIn(login) !== undefined) return [];
  const issuer = valueAt(login, "provider", "issuer");
  const path = "selfService.loginClient";
  const message = `needs the issuer of Keycloak in hybrid:login.provider, got ${issuer === undefined ? "none" : formatValue(issuer)}`;
  return [{ path, message, ...settingFix(path, false) }];
}
