import { removalFix } from "../../config/problems/fix";
import { firstOfSite } from "../../config/checks/common/check";
import { topologyOf } from "../../config/model/nodes/topology";
import type { Problem } from "../../config/problems/problem";
import type { CoreSettings, Site } from "../../config/sections/settings";
import type { ValidParts } from "../../config/sections/values/validParts";

/** Checks the optional key `site` of a feature. */
export function checkSite(
  path: string,
  site: Site | undefined,
  core: ValidParts<CoreSettings>,
): readonly Problem[] {
  if (site === undefined || core.nodes === undefined) return [];
  const { core: coreSite, bulkSite } = topologyOf(core);
  if (site === coreSite || site === bulkSite) return [];
  const message = `expected a site with a node that runs workloads, got "${site}"`;
  return [{ path, message, ...removalFix(path), ...firstOfSite }];
}
