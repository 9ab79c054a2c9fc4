import { homeSiteOf } from "../../config/sections/absentKeys";
import { hostOf } from "../apps/model/external";
import { destinationsOf } from "../../config/model/network/destinations";
import { changesFix, placeholder, removalFix, settingFix } from "../../config/problems/fix";
import {
  homeCertificateNames,
  homeHostnames,
  isHomeOnly,
} from "../../config/model/network/appAccess";
import { topologyOf } from "../../config/model/nodes/topology";
import { managedZones } from "../../config/model/dns/managedZones";
import { isWithin } from "../../config/sections/values/dnsNames";
import { formatValue, type Problem } from "../../config/problems/problem";
import { appProblem, appsOf } from "../apps/checks/appEntries";
import type { AppEntry } from "../apps/model/validEntries";
import { privateNameMessage } from "../../config/checks/dns/privateNames";
import {
  type Check,
  type PartialSettings,
  runsWorkloadsAtHome,
  firstOfSite,
} from "../../config/checks/common/check";
import { lanEdit } from "../apps/checks/lanAddress";

/** The limit of Let's Encrypt. */
const maximumCertificateNames = 100;

function placeOf({ path, app }: AppEntry, settings: PartialSettings): readonly Problem[] {
  const refuse = (reason: string, edit: string): readonly Problem[] => [
    appProblem(path, "access", `expected "public", got "home"; ${reason}`, edit),
  ];
  if (!runsWorkloadsAtHome(settings)) {
    return refuse(
      "no node at home runs workloads",
      "add a worker at home, or keep the application private by removing 'access', 'hostname' and each 'publish'",
    ).map((problem) => ({ ...problem, ...firstOfSite }));
  }
  if (app.use === "registry") {
    return refuse(
      "nodes pull from the registry, and they are no clients of the LAN",
      "remove 'access', since the host name requires a login,",
    );
  }
  if (app.site !== "vps") return [];
  const message = `expected "home" beside 'access: home', got "vps"; the LAN reaches no VPS while the internet is down`;
  return [{ path: `${path}.site`, message, ...settingFix(`${path}.site`, "home") }];
}

const isUncertifiable = (name: string, { certificates }: PartialSettings): boolean =>
  certificates?.acme === undefined && privateNameMessage(name) !== undefined;

/** No authority reaches the home proxy, so only a DNS-01 challenge proves its names. */
function certificateOf({ path, app }: AppEntry, settings: PartialSettings): readonly Problem[] {
  const zones = managedZones(settings.dns ?? {});
  const [zone] = zones;
  const editFor = (hostname: string): string =>
    zone === undefined
      ? `${isUncertifiable(hostname, settings) ? "choose a name below a domain that you own, and " : ""}add hybrid:dns.provider with the zone of this name (docs/applications/host-names.md#dns-and-certificates); or, ${lanEdit(app, settings) ?? "remove 'hostname'"}`
      : `choose a name below ${zone}`;
  return homeHostnames([app])
    .filter((hostname) => !zones.some((managed) => isWithin(hostname, managed)))
    .map((hostname) => {
      const message = `expected a name in a zone of hybrid:dns, got ${formatValue(hostname)}; with 'access: home', only a DNS-01 challenge can get its certificate`;
      return appProblem(path, "hostname", message, editFor(hostname));
    });
}

function proxyProblems(settings: PartialSettings, names: readonly string[]): readonly Problem[] {
  const problems = (settings.gateway?.hostnames ?? []).flatMap((name, index): Problem[] => {
    if (name === undefined || !names.includes(name)) return [];
    const path = `gateway.hostnames[${index}]`;
    const message = `expected a public host name, got ${formatValue(name)}, which belongs to an application with 'access: home'`;
    return [{ path, message, ...removalFix(path) }];
  });
  const { entry, homeEntry } = topologyOf(settings);
  const isServed = names.some((name) => !isUncertifiable(name, settings));
  if (isServed && homeEntry.length > 0 && entry.site === "home" && entry.mode === "hostNetwork") {
    const path = "gateway.address";
    const lan = homeSiteOf(settings)?.lanCidr ?? "the home network";
    problems.push({
      path,
      message:
        "is missing, expected a free address for the Gateway; host names with 'access: home' need port 443 of the nodes. Your router must then forward public ports to that address",
      cause: "missing",
      ...changesFix([{ path, ...placeholder(`address in ${lan}`) }]),
    });
  }
  const { length } = homeCertificateNames(settings.dns ?? {}, names);
  const last = appsOf(settings).findLast(({ app }) => homeHostnames([app]).length > 0);
  if (length > maximumCertificateNames && last !== undefined) {
    const message = `expected host names with 'access: home' below at most ${maximumCertificateNames} domains, got ${length}; they share a certificate`;
    problems.push(appProblem(last.path, "hostname", message, "choose names below one domain"));
  }
  return problems;
}

/** The home proxy refuses pods and nodes. */
function clientsInCluster({ path, app }: AppEntry, all: readonly AppEntry[]): readonly Problem[] {
  const images = [app, ...(app.containers ?? [])].map(({ image = "" }) => image);
  return all.flatMap(({ app: target }) =>
    homeHostnames([target]).flatMap((hostname): Problem[] => {
      const got = `${formatValue(hostname)}, which only the LAN reaches`;
      if (images.some((image) => image.startsWith(`${hostname}/`))) {
        const message = `expected a registry that nodes reach, got ${got}`;
        return [appProblem(path, "image", message, "choose an image of another registry")];
      }
      if (!destinationsOf([app.egress ?? []].flat()).some(({ host }) => host === hostname))
        return [];
      const edit = `remove it from 'egress', list ${target.name} in 'calls', and connect to http://${hostOf(target)}`;
      return [appProblem(path, "egress", `expected a host that pods reach, got ${got}`, edit)];
    }),
  );
}

/** Checks that the cluster can serve each application with `access: home`, and only to the LAN. */
export const homeAccess: Check = (settings) => {
  const all = appsOf(settings);
  const entries = all.filter(({ app }) => isHomeOnly(app));
  return [
    ...entries.flatMap((entry) => {
      const misplaced = placeOf(entry, settings);
      return misplaced.length > 0 ? misplaced : certificateOf(entry, settings);
    }),
    ...proxyProblems(settings, homeHostnames(entries.map(({ app }) => app))),
    ...all.flatMap((entry) => clientsInCluster(entry, entries)),
  ];
};
