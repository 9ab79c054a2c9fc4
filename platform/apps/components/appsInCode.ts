import { ofCluster } from "../../../components/shared/run/ofCluster";
import type { Settings } from "../../../config/sections/settings";
import type { AppInCode } from "../model/inCode";
import { resolvedAppsOf, withResolvedApps } from "../model/resolved";

/** The applications of a cluster that are not in its stack file. The list is complete after `allDeclared`. */
export const appsInCodeOf: (settings: Pick<Settings, "gateway">) => AppInCode[] = ofCluster(
  () => [],
);

/** The settings with the applications of the stack file, and then those that the code has created so far. */
export function withAppsInCode<Given extends Pick<Settings, "apps" | "gateway">>(
  settings: Given,
): Given {
  const resolved = appsInCodeOf(settings);
  const apps = resolved.map(({ entry }) => entry);
  const all = [...resolvedAppsOf(settings), ...resolved].map((resolvedApp, index) => ({
    ...resolvedApp,
    path: `apps[${index}]`,
  }));
  return withResolvedApps({ ...settings, apps: [...settings.apps, ...apps] }, all);
}
