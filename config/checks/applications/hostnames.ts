import type { AppSettings } from "../../sections/app";
import { editFix } from "../../problems/fix";
import { featureHostnames, terminatesTls } from "../../model/network/gatewayListeners";
import { isHomeOnly } from "../../model/network/homeAccess";
import { managedZones } from "../../model/dns/managedZones";
import { isWithin } from "../../sections/values/dnsNames";
import { parseZones } from "../../model/dns/parseZones";
import { type Problem, formatValue } from "../../problems/problem";
import type { Settings } from "../../sections/settings";
import { appProblem, appsOf } from "../common/appEntries";
import type { Check } from "../common/check";
import { lanEdit } from "../network/lanAddress";
import { privateNameMessage } from "../dns/privateNames";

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
