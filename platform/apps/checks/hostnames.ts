import type { AppSettings } from "../section";
import { editFix } from "../../../config/problems/fix";
import { featureHostnames, terminatesTls } from "../../../config/model/network/gatewayListeners";
import { isHomeOnly } from "../../../config/model/network/appAccess";
import { managedZones } from "../../../config/model/dns/managedZones";
import { isWithin } from "../../../config/sections/values/dnsNames";
import { parseZones } from "../../../config/model/dns/parseZones";
import { type Problem, formatValue } from "../../../config/problems/problem";
import type { Settings } from "../../../config/sections/settings";
import { appProblem, appsOf } from "./appEntries";
import type { Check } from "../../../config/checks/common/check";
import { lanEdit } from "./lanAddress";
import { privateNameMessage } from "../../../config/checks/dns/privateNames";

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
