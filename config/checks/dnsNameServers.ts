import { editFix, placeholder, removalFix, settingFix } from "../fix";
import { formatValue, type Problem } from "../problem";
import { type Check, quorumNodesOf } from "./check";

/** Registries require two name servers. */
const minimumCount = 2;

/**
 * Checks that each name server is on its own VPS with a Galera node. PowerDNS then answers from the local
 * database while all other nodes are down.
 */
export const dnsNameServers: Check = (settings) => {
  const { zones = [], nameServers = [] } = settings.dns ?? {};
  const problems: Problem[] = [];
  if (zones.length > 0 && nameServers.length < minimumCount) {
    problems.push({
      path: "dns.nameServers",
      message: `expected at least ${minimumCount} name servers, got ${nameServers.length}`,
      ...editFix("add {host: ns1.<zone>, node: <name of a VPS>} for each VPS"),
    });
  }
  // `quorumMembers` reports missing nodes.
  const galeraNodes = quorumNodesOf(settings).flatMap(({ name, site }) =>
    site === "vps" ? [name] : [],
  );
  const seen = new Map<string, string>();
  for (const [index, server] of nameServers.entries()) {
    for (const key of ["host", "node"] as const) {
      const value = server?.[key];
      if (value === undefined) continue;
      const path = `dns.nameServers[${index}].${key}`;
      const first = seen.get(`${key} ${value}`);
      if (first !== undefined) {
        const message = `expected another ${key}, got ${formatValue(value)}, which hybrid:${first} uses`;
        problems.push({ path, message, ...removalFix(`dns.nameServers[${index}]`) });
      } else if (
        key === "node" &&
        galeraNodes.length >= minimumCount &&
        !galeraNodes.includes(value)
      ) {
        const message = `expected a VPS with a Galera node (${galeraNodes.join(", ")}), got ${formatValue(value)}`;
        const unused = galeraNodes.find((name) => nameServers.every((one) => one?.node !== name));
        const fix = settingFix(path, unused ?? placeholder("name of a VPS"));
        problems.push({ path, message, ...fix });
      }
      seen.set(`${key} ${value}`, first ?? path);
    }
  }
  return problems;
};
