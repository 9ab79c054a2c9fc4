import type { ResolvedApp } from "../model/app";
import { internalPathsOf } from "../model/internalPaths";
import { webItemOf } from "../model/lanAddress";
import { pathRoutesOf } from "../model/ports";
import {
  eachPort,
  featurePortsOf,
  maximumRoutes,
  portsOf,
  portText,
  publishedPortsOf,
} from "../../../config/model/network/ports";
import type { App } from "../model/apps";
import { isHomeOnly } from "../../../config/model/network/appAccess";
import { loginModeOf } from "../model/readyMadeSettings";
import { topologyOf } from "../../../config/model/nodes/topology";
import { appFinding } from "../../../config/problems/finding";
import { formatValue, type Problem } from "../../../config/problems/problem";
import { valueAt } from "../../../base/values";
import { appProblem, completeAppsOf } from "./appEntries";
import { duplicates } from "../../../base/lists";
import type { AppEntry } from "../model/validEntries";
import type { Check } from "../../../config/checks/common/check";
import { webPortProblems } from "./lanAddress";
import { clusterServiceOn, findingOfPort } from "../../../config/checks/network/publishedPorts";

/**
 * Rejects duplicate ports. The Service exposes the HTTP port as port 80. Its own number may be listed for `calls`,
 * or published alone, which `webPortProblems` judges.
 */
function repeatedPorts({ path, app }: AppEntry<App>): readonly Problem[] {
  const http = app.port === undefined ? [] : [...new Set([`${app.port}/tcp`, "80/tcp"])];
  const web = webItemOf(app.port, app.ports);
  const ofService = app.port === undefined ? [] : ["80/tcp"];
  const seen = new Set(web === undefined ? ofService : http);
  return portsOf({ ports: app.ports?.filter((item) => item !== web) }).flatMap((range) => {
    const ports = eachPort(range).map(portText);
    const port = ports.find(
      (text) => seen.has(text) || (range.publicPort !== undefined && http.includes(text)),
    );
    for (const text of ports) seen.add(text);
    if (port === undefined) return [];
    const cause = http.includes(port) ? ", which the application has for HTTP" : " twice";
    return appProblem(
      path,
      "ports",
      `expected each port once, got ${port}${cause}`,
      "remove it from 'ports'",
    );
  });
}

/** A Service lists each port of a range. */
const maximumRange = 1_000;

function rangeProblems({ path, app }: AppEntry<App>): readonly Problem[] {
  return (app.ports ?? []).flatMap(({ port, to, publish }, index) => {
    const key = `ports[${index}]`;
    if (to === undefined) return [];
    const last = Math.min(port + maximumRange - 1, 65535);
    if (to < port || to > last) {
      const message = `expected a port from ${port} to ${last}, got ${to}`;
      const edit = `choose a range of at most ${maximumRange} ports, here and in the program's settings,`;
      return appProblem(path, `${key}.to`, message, edit);
    }
    const highest = 65535 - (to - port);
    if (typeof publish !== "number" || publish <= highest) return [];
    const message = `expected at most ${highest} as the first port of the range, got ${publish}`;
    return appProblem(path, `${key}.publish`, message, "set 'publish' to a lower number");
  });
}

function routeProblems({ path, app }: AppEntry<App>): readonly Problem[] {
  const routes = pathRoutesOf(app);
  const refuse = (message: string, edit: string) => [appProblem(path, "routes", message, edit)];
  if (routes.length === 0) return [];
  if (app.port === undefined) {
    return refuse("expected 'port' for all other paths, got none", "add 'port'");
  }
  const shorten = "replace paths by their common beginning";
  if (routes.length > maximumRoutes) {
    const message = `expected at most ${maximumRoutes} paths, got ${routes.length}; a route has no more`;
    return refuse(message, shorten);
  }
  const [twice] = duplicates(routes, (route) => route.path);
  if (twice !== undefined) {
    return refuse(`expected each path once, got ${formatValue(twice[0].path)} twice`, "remove one");
  }
  const internal = internalPathsOf(app).map(formatValue).join(", ");
  if (routes.length < maximumRoutes || internal === "") return [];
  const message = `expected at most ${maximumRoutes - 1} paths, got ${routes.length}; the route has no rule left to close ${internal}`;
  const finding = appFinding("internal-paths-are-closed", app.name);
  return [{ ...appProblem(path, "routes", message, shorten), finding }];
}

function grpcProblems({ path, app, entry }: ResolvedApp): readonly Problem[] {
  const { grpcPort, port, routes = {} } = app;
  const hasProxy = loginModeOf(valueAt(entry, "login")) === "proxy";
  const direct = isHomeOnly(app) ? [] : [hasProxy ? undefined : port, ...Object.values(routes)];
  if (grpcPort === undefined || direct.includes(grpcPort)) return [];
  const message = `expected 'port' or a port of 'routes', not behind 'login: proxy' or 'access: home', got ${grpcPort}`;
  const edit = "name such a port, or remove 'grpcPort' and list the port in 'ports',";
  return [appProblem(path, "grpcPort", message, edit)];
}

/** Checks that each published port is free on the nodes that open it. */
export const appPorts: Check = (settings) => {
  const all = completeAppsOf(settings);
  const entries = all.filter((app) => rangeProblems(app).length === 0);
  const onEntry = new Map(["80/tcp", "443/tcp"].map((port) => [port, "the Gateway"]));
  if ((settings.dns?.zones ?? []).length > 0) {
    for (const port of ["53/tcp", "53/udp"]) onEntry.set(port, "the name servers");
  }
  for (const port of featurePortsOf(settings.features))
    onEntry.set(portText(port), port.description);
  const { entry } = topologyOf(settings);
  const atHome =
    entry.site === "home" && entry.mode === "hostNetwork"
      ? onEntry
      : new Map([["443/tcp", "the home proxy"]]);
  const taken = entries.flatMap(({ path, app }) =>
    publishedPortsOf(app).flatMap((range) =>
      eachPort(range)
        .flatMap((port): readonly Problem[] => {
          const [users, nodes] = isHomeOnly(app) ? [atHome, "home nodes"] : [onEntry, "VPS"];
          const isNodePort = port.port >= 30000 && port.port <= 32767;
          const user = isNodePort
            ? "the node ports of Kubernetes, 30000 to 32767"
            : (clusterServiceOn(port) ?? users.get(portText(port)));
          users.set(portText(port), user ?? `hybrid:${path}`);
          if (user === undefined) return [];
          const message = `expected a port that is free on the ${nodes}, got ${portText(port)}, which belongs to ${user}`;
          const edit = "set 'publish' to another port number";
          return [{ ...appProblem(path, "ports", message, edit), ...findingOfPort(port) }];
        })
        .slice(0, 1),
    ),
  );
  return [
    ...all.flatMap(rangeProblems),
    ...entries.flatMap(repeatedPorts),
    ...entries.flatMap((app) => webPortProblems(app, settings)),
    ...taken,
    ...all.flatMap(routeProblems),
    ...all.flatMap(grpcProblems),
  ];
};
