import { portsOf, portText, publishedPortsOf } from "../planning/appPorts";
import type { App } from "../planning/apps";
import { isHomeOnly } from "../planning/homeAccess";
import { topologyOf } from "../planning/topology";
import type { Problem } from "../problem";
import { type AppEntry, appProblem, completeAppsOf, duplicates } from "./appEntries";
import type { Check } from "./check";
import { clusterServiceOn } from "./publishedPorts";

/** Rejects duplicate ports. The Service exposes the HTTP port as port 80, so both numbers are in use. */
function repeatedPorts({ path, app }: AppEntry<App>): readonly Problem[] {
  const http = app.port === undefined ? [] : [...new Set([`${app.port}/tcp`, "80/tcp"])];
  return duplicates([...http, ...portsOf(app).map(portText)], String).map(([port]) => {
    const cause = http.includes(port) ? ", which the application has for HTTP" : " twice";
    return appProblem(
      path,
      "ports",
      `expected each port once, got ${port}${cause}`,
      "remove it from 'ports'",
    );
  });
}

/** Checks that each published port is free on the nodes that open it. */
export const appPorts: Check = (settings) => {
  const entries = completeAppsOf(settings);
  const onEntry = new Map(["80/tcp", "443/tcp"].map((port) => [port, "the Gateway"]));
  if ((settings.dns?.zones ?? []).length > 0) {
    for (const port of ["53/tcp", "53/udp"]) onEntry.set(port, "the name servers");
  }
  const { entry } = topologyOf(settings);
  const atHome =
    entry.site === "home" && entry.mode === "hostNetwork"
      ? onEntry
      : new Map([["443/tcp", "the home proxy"]]);
  const taken = entries.flatMap(({ path, app }) =>
    publishedPortsOf(app).flatMap((port): readonly Problem[] => {
      const [users, nodes] = isHomeOnly(app) ? [atHome, "home nodes"] : [onEntry, "VPS"];
      const isNodePort = port.port >= 30_000 && port.port <= 32_767;
      const user = isNodePort
        ? "the node ports of Kubernetes, 30000 to 32767"
        : (clusterServiceOn(port) ?? users.get(portText(port)));
      users.set(portText(port), user ?? `hybrid:${path}`);
      if (user === undefined) return [];
      const message = `expected a port that is free on the ${nodes}, got ${portText(port)}, which belongs to ${user}`;
      return [appProblem(path, "ports", message, "set 'publish' to another port number")];
    }),
  );
  return [...entries.flatMap(repeatedPorts), ...taken];
};
