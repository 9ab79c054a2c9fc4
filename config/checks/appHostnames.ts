import { editFix } from "../fix";
import { featureHostnames } from "../planning/apps";
import { managedZones } from "../planning/zones/managedZones";
import { isWithin } from "../planning/zones/names";
import { parseZones } from "../planning/zones/parseZones";
import { type Problem, formatValue } from "../problem";
import { privateDomains } from "../specialNetworks";
import { appProblem, appsOf } from "./appEntries";
import type { Check } from "./check";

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
  ): readonly Problem[] => {
    const earlier = users.get(hostname);
    if (earlier !== undefined) {
      const message = `expected another hostname, got ${formatValue(hostname)}, which hybrid:${earlier} has too`;
      return [problem(message, "choose another 'hostname'")];
    }
    users.set(hostname, user);
    const message = privateNameMessage(hostname);
    if (message === undefined || settings.certificates?.acme !== undefined) return [];
    return [
      problem(
        message,
        `choose a name below ${managedZones(settings.dns ?? {})[0] ?? "a domain that you own"}`,
      ),
    ];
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
          problemsOf(hostname, `${path}.hostname`, (message, edit) =>
            appProblem(path, "hostname", message, edit),
          ),
        ),
    ),
  ];
};
