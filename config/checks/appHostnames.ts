import type { AppSettings } from "../appSchema";
import { editFix } from "../fix";
import { featureHostnames } from "../planning/apps";
import { terminatesTls } from "../planning/gatewayListeners";
import { isHomeOnly } from "../planning/homeAccess";
import { managedZones } from "../planning/zones/managedZones";
import { isWithin } from "../planning/zones/names";
import { parseZones } from "../planning/zones/parseZones";
import { type Problem, formatValue } from "../problem";
import type { Settings } from "../schema";
import { privateDomains } from "../specialNetworks";
import { appProblem, appsOf } from "./appEntries";
import type { Check } from "./check";
import { lanEdit } from "./lanAddress";

/** Why Let's Encrypt certifies no such name; undefined for a name in a public domain. */
export function privateNameMessage(name: string): string | undefined {
  const domain = privateDomains.find((one) => isWithin(name, one));
  return (
    domain &&
    `expected a name in a public domain, got ${formatValue(name)}; Let's Encrypt issues no certificates below .${domain}`
  );
}

/** Checks that each host name has one user and can get a certificate. */
export const appHostnames: Check = (settings) => {
  const { zones } = parseZones(settings.dns ?? {});
  const users = new Map(
    zones.flatMap(({ glue }) => glue.map(({ host }) => [host, "dns.nameServers"])),
  );
  const modelApi = settings.inference?.hostname;
  if (modelApi !== undefined) users.set(modelApi, "inference.hostname");
  const problemsOf = (
    hostname: string,
    user: string,
    problem: (message: string, edit: string) => Problem,
    app?: AppSettings,
  ): readonly Problem[] => {
    const earlier = users.get(hostname);
    if (earlier !== undefined) {
      const message = `expected another hostname, got ${formatValue(hostname)}, which hybrid:${earlier} has too`;
      return [problem(message, "choose another 'hostname'")];
    }
    users.set(hostname, user);
    const message = privateNameMessage(hostname);
    const managed = managedZones(settings.dns ?? {});
    // `homeAccess` refuses a name of the LAN outside the zones.
    const isRequested = isHomeOnly(app)
      ? managed.some((zone) => isWithin(hostname, zone))
      : terminatesTls(settings.gateway as Settings["gateway"] | undefined);
    if (message === undefined || settings.certificates?.acme !== undefined || !isRequested)
      return [];
    const ways = [
      `choose a name below ${managed[0] ?? "a domain that you own"}`,
      (app && lanEdit(app, settings)) ?? [],
    ];
    return [problem(message, ways.flat().join("; or, "))];
  };
  return [
    ...featureHostnames(settings).flatMap(({ key, hostname }) =>
      problemsOf(hostname, key, (message, edit) => ({
        path: key,
        message,
        ...editFix(`${edit} at hybrid:${key}`),
      })),
    ),
    ...appsOf(settings).flatMap(({ path, app }) =>
      [app.hostname ?? []]
        .flat()
        .flatMap((hostname) =>
          problemsOf(
            hostname,
            `${path}.hostname`,
            (message, edit) => appProblem(path, "hostname", message, edit),
            app,
          ),
        ),
    ),
  ];
};
