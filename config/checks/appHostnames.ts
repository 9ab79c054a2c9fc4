import { isWithin } from "../planning/zones/names";
import { parseZones } from "../planning/zones/parseZones";
import { type Problem, formatValue } from "../problem";
import { appProblem, appsOf } from "./appEntries";
import type { Check } from "./check";

/** Top-level domains that are reserved, or common in home networks and not delegated. */
const privateDomains = [
  "alt",
  "arpa",
  "example",
  "internal",
  "invalid",
  "local",
  "localhost",
  "onion",
  "test",
  "corp",
  "home",
  "intranet",
  "lan",
  "localdomain",
  "private",
  "fritz.box",
];

/** Checks that each host name has one user and can get a certificate. */
export const appHostnames: Check = (settings) => {
  const { zones } = parseZones(settings.dns ?? {});
  const users = new Map(
    zones.flatMap(({ glue }) => glue.map(({ host }) => [host, "dns.nameServers"])),
  );
  const modelApi = settings.inference?.hostname;
  if (modelApi !== undefined) users.set(modelApi, "inference.hostname");
  return appsOf(settings).flatMap(({ path, app }) =>
    [app.hostname ?? []].flat().flatMap((hostname): readonly Problem[] => {
      const user = users.get(hostname);
      if (user !== undefined) {
        const message = `expected another hostname, got ${formatValue(hostname)}, which hybrid:${user} has too`;
        return [appProblem(path, "hostname", message, "choose another 'hostname'")];
      }
      users.set(hostname, `${path}.hostname`);
      const domain = privateDomains.find((one) => isWithin(hostname, one));
      if (domain === undefined) return [];
      const message = `expected a name in a public domain, got ${formatValue(hostname)}; Let's Encrypt issues no certificates below .${domain}`;
      const edit = `choose a name below ${zones[0]?.name ?? "a domain that you own"}`;
      return [appProblem(path, "hostname", message, edit)];
    }),
  );
};
