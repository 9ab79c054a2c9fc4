import { appsIn } from "../../apps/model/resolved";
import { placeholder, settingFix } from "../../../config/problems/fix";
import { containersOf } from "../../apps/model/containers";
import { formatValue, type Problem } from "../../../config/problems/problem";
import type { CoreSettings } from "../../../config/sections/settings";
import type { ValidParts } from "../../../config/sections/values/validParts";
import type { LoginSettings } from "./schema";

const variables = { adminGroup: "$(OIDC_ADMIN_GROUP)", userGroup: "$(OIDC_USER_GROUP)" } as const;

/** Kubernetes inserts a variable into another one as it is, so a quote or a backslash breaks JSON there. */
export const groupsInJson = (
  own: ValidParts<LoginSettings>,
  core: ValidParts<CoreSettings>,
): readonly Problem[] =>
  (["adminGroup", "userGroup"] as const).flatMap((key): readonly Problem[] => {
    if (!/["\\]/.test(own[key] ?? "")) return [];
    const isAffected = (value: unknown): boolean =>
      typeof value === "string" && /^\s*[[{]/.test(value) && value.includes(variables[key]);
    const names = appsIn(core)
      .filter((app) =>
        containersOf(app).some(({ env = {} }) => Object.values(env).some(isAffected)),
      )
      .map(({ name }) => name);
    if (names.length === 0) return [];
    const path = `login.${key}`;
    const message = `expected a name without " and \\, got ${formatValue(own[key])}; it breaks the JSON in the variables of ${names.join(", ")}`;
    return [{ path, message, ...settingFix(path, placeholder("another name")), isWarning: true }];
  });
