import { placedPatches } from "../../../config/model/nodes/patches";
import { removalFix, settingFix } from "../../../config/problems/fix";
import { formatValue, type Problem } from "../../../config/problems/problem";
import type { CoreSettings } from "../../../config/sections/settings";
import type { ValidParts } from "../../../config/sections/values/validParts";
import { valueAt } from "../../../base/values";
import type { LoginSettings } from "./schema";

type Own = ValidParts<LoginSettings>;
type Core = ValidParts<CoreSettings>;

/** With the first, no API server starts. The others would mix the settings of two providers. */
const conflictingFlags = ["authentication-config", "oidc-issuer-url", "oidc-client-id"];

const flagProblems = ({ talosPatches }: Core): readonly Problem[] =>
  placedPatches(talosPatches).flatMap(({ patch, path }) => {
    const flag = conflictingFlags.find(
      (name) => valueAt(patch, "cluster", "apiServer", "extraArgs", name) !== undefined,
    );
    if (flag === undefined) return [];
    return {
      path,
      message: `sets the flag ${flag} of the API servers, which conflicts with hybrid:login`,
      ...settingFix("login.kubectl.enabled", false),
    };
  });

function roleProblems({ kubectl }: Own, { apps = [] }: Core): readonly Problem[] {
  const names = apps.flatMap((app) => app?.name ?? app?.use ?? []);
  return (kubectl?.roles ?? []).flatMap((grant, index) => {
    const path = `login.kubectl.roles[${String(index)}]`;
    const listed = grant?.apps ?? [];
    return listed.flatMap((name, place): Problem[] => {
      if (name === undefined || names.includes(name)) return [];
      const entry = `${path}.apps[${String(place)}]`;
      const message = `expected an application of hybrid:apps (${names.join(", ") || "none"}), got ${formatValue(name)}`;
      // Without `apps`, the role would apply to the whole cluster.
      return [{ path: entry, message, ...removalFix(listed.length === 1 ? path : entry) }];
    });
  });
}

export const kubectlProblems = (own: Own, core: Core): readonly Problem[] =>
  own.kubectl?.enabled === true ? [...flagProblems(core), ...roleProblems(own, core)] : [];
