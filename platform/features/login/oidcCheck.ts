import { appFinding } from "../../../config/problems/finding";
import type { GroupGap, ReadyMade } from "../../readyMade/entry";
import { mentions } from "../../apps/model/mentions";
import { editFix } from "../../../config/problems/fix";
import { entryOf, factsOf, loginModeOf } from "../../apps/model/readyMadeSettings";
import type { Problem } from "../../../config/problems/problem";
import type { CoreSettings } from "../../../config/sections/settings";
import type { ValidParts } from "../../../config/sections/values/validParts";
import type { LoginOfApp } from "./clients";
import { unrestricted } from "./restrictedClients";
import type { LoginSettings } from "./schema";

/* With `mode: oidc`, nothing is in front of an application. These checks find whom it lets in. */

const readsClient = ({ resolved }: LoginOfApp): boolean => mentions(resolved, String.raw`OIDC_\w+`);

/** Whether the catalogue, and not the owner, makes the application ask for the login. */
export const hasOwnOidc = ({ entry }: LoginOfApp): boolean =>
  loginModeOf(entryOf(entry)?.login) === "oidc";

function unusedClient(appLogin: LoginOfApp, { title, firstLogin }: ReadyMade): readonly Problem[] {
  const hasAccounts = firstLogin !== undefined;
  // The owner has set up a plugin on the application's pages.
  const hasPlugin = hasAccounts && !hasOwnOidc(appLogin) && appLogin.redirects !== undefined;
  if (hasPlugin || readsClient(appLogin)) return [];
  const path = `${appLogin.path}.login`;
  // It gets the variables, and can read them without a setting.
  const gate = appLogin.entry.containers?.find(({ inheritEnv }) => inheritEnv === true);
  const protection = hasAccounts
    ? "only its own accounts protect it"
    : gate && `only your container ${gate.name} can protect it`;
  const edit = hasOwnOidc(appLogin)
    ? `use $(OIDC_CLIENT_ID) and the other variables (docs/features/login.md#oidc) in your settings at hybrid:${appLogin.path}, or write 'login: false'`
    : `write 'proxy' in place of 'oidc' at hybrid:${path}${hasAccounts ? ", or list the 'redirects' of its OIDC plugin there" : ""}`;
  return [
    {
      path,
      message: `has no effect with 'oidc': no setting of ${title} refers to an OIDC_ variable, so ${protection ?? "everyone would get in"}`,
      ...editFix(edit),
      ...(protection === undefined
        ? { finding: appFinding("oidc-clients-are-used", appLogin.app) }
        : { isWarning: true }),
    },
  ];
}

function gapOf(
  appLogin: LoginOfApp,
  groups: readonly string[],
  adminGroup: string,
  core: ValidParts<CoreSettings>,
): GroupGap | undefined {
  const entry = entryOf(appLogin.entry);
  if (entry?.groupGap) return entry.groupGap(factsOf(appLogin.entry, core), groups, adminGroup);
  if (mentions(appLogin.resolved, "OIDC_ALLOWED_GROUPS")) return undefined;
  return entry && hasOwnOidc(appLogin)
    ? { reason: `${entry.title} gives each of them an account` }
    : { reason: "no setting refers to $(OIDC_ALLOWED_GROUPS)", edit: "use the mode 'proxy'" };
}

export function oidcProblems(
  appLogin: LoginOfApp,
  { provider, adminGroup = "admins", userGroup = "users" }: ValidParts<LoginSettings>,
  core: ValidParts<CoreSettings>,
): readonly Problem[] {
  const entry = entryOf(appLogin.entry);
  const unused = entry === undefined ? [] : unusedClient(appLogin, entry);
  if (unused.length > 0) return unused;
  const groups = [...new Set(appLogin.groups ?? [adminGroup, userGroup])];
  const gap = gapOf(appLogin, groups, adminGroup, core);
  if (gap === undefined) return [];
  return unrestricted(
    { path: `${appLogin.path}.login`, client: `app-${appLogin.app}`, groups, ...gap },
    provider,
  );
}
