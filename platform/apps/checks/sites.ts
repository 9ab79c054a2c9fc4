import { changesFix } from "../../../config/problems/fix";
import { isUntainted } from "../../../config/model/nodes/topology";
import type { Problem } from "../../../config/problems/problem";
import { appsOf } from "./appEntries";
import {
  type Check,
  hasValidRoles,
  nodesOf,
  firstOfSite,
  withoutWorkers,
} from "../../../config/checks/common/check";

/** Rejects an application at a site where no node runs workloads. */
export const appSites: Check = (settings) => {
  const sites = nodesOf(withoutWorkers(settings)).flatMap(({ node }) =>
    isUntainted(node) ? (node.site ?? []) : [],
  );
  const [available] = sites;
  if (!hasValidRoles(settings) || available === undefined) return [];
  return appsOf(settings).flatMap(({ path: appPath, app: { site, access } }): Problem[] => {
    // `homeAccess` reports the site of an application that only the LAN reaches.
    if (site === undefined || sites.includes(site) || access === "home") return [];
    const path = `${appPath}.site`;
    const message = `expected "${available}", got "${site}", where no node runs workloads`;
    const fix = changesFix([{ path, value: available }], `add a worker on site ${site}`);
    return [{ path, message, ...fix, ...firstOfSite }];
  });
};
