import type { App } from "./apps";
import { pathRoutesOf } from "./ports";

/** The path of its metrics, if the port of the metrics gets the requests for that path. */
function metricsPath(app: App): readonly string[] {
  const { metrics = false } = app;
  if (metrics === false) return [];
  const { path: target, port = app.port } =
    typeof metrics === "string" ? { path: metrics } : metrics;
  const path = target.replace(/\?.*/, "");
  const route = pathRoutesOf(app).find((candidate) => `${path}/`.startsWith(`${candidate.path}/`));
  return port === (route?.port ?? app.port) ? [path] : [];
}

/** The paths that the host names of an application do not serve, without a final slash. An entry of `routes` publishes one. */
export function internalPathsOf(app: App): readonly string[] {
  const published = ["", ...pathRoutesOf(app).map(({ path }) => path)];
  const paths = [...metricsPath(app), ...(app.extension?.internalPaths ?? [])];
  return [...new Set(paths.map((path) => path.replace(/\/+$/, "")))]
    .filter((path) => !published.includes(path))
    .toSorted();
}
