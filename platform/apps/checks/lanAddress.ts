import type { ResolvedApp } from "../model/app";
import { lanNodesOf, lanPortsFor, webPortOf } from "../model/lanAddress";
import type { AppSettings } from "../section";
import { isHomeOnly } from "../../../config/model/network/appAccess";
import { entryOf, factsOf, isOn, loginModeOf, withReadyMade } from "../model/readyMadeSettings";
import type { Problem } from "../../../config/problems/problem";
import { valueAt } from "../../../base/values";
import { appProblem } from "./appEntries";
import { type PartialSettings, runsWorkloadsAtHome } from "../../../config/checks/common/check";

/** The bad ports of the Fetch standard. */
const blockedPorts: readonly string[] =
  `1 7 9 11 13 15 17 19 20 21 22 23 25 37 42 43 53 69 77 79 87 95 101 102 103 104 109 110 111 113 115 117 119 123 135
  137 139 143 161 179 389 427 465 512 513 514 515 526 530 531 532 540 548 554 556 563 587 601 636 989 990 993 995 1719
  1720 1723 2049 3659 4045 4190 5060 5061 6000 6566 6665 6666 6667 6668 6669 6679 6697 10080`.split(
    /\s+/,
  );

/** The edit that gives an application an address in the LAN in place of its host name; undefined if it can have none. */
export function lanEdit(app: AppSettings, settings: PartialSettings): string | undefined {
  const { hostname, ...own } = app;
  const { port } = withReadyMade(own, settings);
  const isRefused =
    entryOf(app)?.lanObstacle?.(factsOf(own, settings)) !== undefined ||
    [valueAt(app, "login"), valueAt(app, "scaleToZero"), app.gpu].some(isOn);
  if (port === undefined || isRefused || app.site === "vps" || !runsWorkloadsAtHome(settings))
    return undefined;
  const keys = `${isHomeOnly(app) ? "" : "'access: home' and "}'ports: ${JSON.stringify(lanPortsFor(port))}'`;
  return `for an unencrypted address in the LAN, ${hostname === undefined ? "add" : "replace 'hostname' by"} ${keys}`;
}

/** The HTTP port is published only to the LAN, at one address, and where it bypasses no login. */
export function webPortProblems(
  { path, entry, app }: ResolvedApp,
  settings: PartialSettings,
): readonly Problem[] {
  const published = webPortOf(app);
  if (published === undefined) return [];
  const withoutIt = `remove the port ${app.port} from 'ports'${app.hostnames.length > 0 ? "" : ", and add 'hostname'"}`;
  const refuse = (reason: string, edit = withoutIt): readonly Problem[] => [
    appProblem(
      path,
      "ports",
      `expected no published HTTP port, got ${app.port}/tcp; ${reason}`,
      edit,
    ),
  ];
  const obstacle = entryOf(entry)?.lanObstacle?.(factsOf(entry, settings));
  if (obstacle !== undefined) return refuse(`${entryOf(entry)?.title} ${obstacle}`);
  if (app.extension?.proxy !== undefined || loginModeOf(valueAt(app, "login")) === "proxy")
    return refuse("its clients would bypass the proxy of the login");
  if (app.site === "vps") return refuse("on a VPS, requests would cross the internet unencrypted");
  if (!isHomeOnly(app)) {
    const reason = "without 'access: home', it is unencrypted and admits clients from the internet";
    return refuse(reason, app.hostnames.length > 0 ? withoutIt : "add 'access: home'");
  }
  if (blockedPorts.includes(String(published))) {
    const message = `expected a port that browsers open, got ${published}, which they block`;
    return [appProblem(path, "ports", message, "set 'publish' to another number, such as 8080,")];
  }
  const names = lanNodesOf(settings, app).map(({ name }) => name);
  if (names.length < 2) return [];
  const message =
    "is missing, expected the node whose address its clients use; only the node that runs it answers";
  const edit = `set 'node' to one of ${names.join(", ")}. It is then down while that node is, so choose the one that has its volumes,`;
  return [{ ...appProblem(path, "node", message, edit), cause: "missing" }];
}
