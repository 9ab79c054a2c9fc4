import type { PathRoute } from "../../../config/model/network/ports";
import type { AppExtension } from "../../../config/model/plans/plan";
import type { AppSettings } from "../section";

/** The entries of `routes`, the longest path first. */
export const pathRoutesOf = ({ routes = {} }: Pick<AppSettings, "routes">): readonly PathRoute[] =>
  Object.entries(routes)
    .map(([path, port]) => ({ path: path.replace(/\/$/, ""), port }))
    .toSorted((left, right) => right.path.length - left.path.length);

/** The ports of the pod that get the requests for its host names. */
export const servedPorts = (
  app: Pick<AppSettings, "port" | "routes"> & { readonly extension?: AppExtension },
): readonly number[] => [
  ...new Set(
    [app.extension?.proxy?.port ?? app.port ?? [], Object.values(app.routes ?? {})].flat(),
  ),
];
