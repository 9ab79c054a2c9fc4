import { editFix, placeholder, removalFix, settingFix } from "../../problems/fix";
import { hasSite } from "../../model/nodes/topology";
import { formatValue, type Problem } from "../../problems/problem";
import { controlPlanes } from "../nodes/controlPlanes";
import { quorumMembers } from "../nodes/quorumMembers";
import { type Check, type PartialSettings, quorumNodesOf } from "../common/check";

/** Most registries require two name servers. */
const minimumCount = 2;

const elsewhere =
  "or keep the zones at a DNS provider: replace dns.zones and dns.nameServers by dns.provider";

const ofGalera = { onlyListedCan: "be a member of the quorum of Galera" };

/** Why the nodes cannot serve a zone; undefined if they can. */
function shapeProblem(settings: PartialSettings): Problem | undefined {
  const quorum = quorumNodesOf(settings);
  const refuse = (reason: string, edit: string): Problem => ({
    path: "dns.zones",
    message: `expected no zone, got ${settings.dns?.zones?.length ?? 0}; ${reason}`,
    ...editFix(`${edit}, ${elsewhere}`),
    ...ofGalera,
  });
  // Other checks report nodes that form no cluster.
  const isCluster = [controlPlanes, quorumMembers].every((check) => check(settings).length === 0);
  if (quorum.length === 0 || !isCluster) return undefined;
  if (quorum.length === 1) {
    const reason = "Galera, the database of the name servers, cannot run on one node";
    return refuse(reason, "use three nodes with localPathGiB, at least one of them a VPS");
  }
  if (quorum.some(({ site }) => site === "vps")) return undefined;
  return refuse(
    "a name server needs a VPS with a Galera node",
    hasSite(settings, "vps")
      ? "give a VPS localPathGiB, and two home nodes 'quorumMember: true'"
      : "add a VPS with localPathGiB",
  );
}

/**
 * Checks that each name server is on its own VPS with a Galera node. PowerDNS then answers from the local
 * database while all other nodes are down.
 */
export const dnsNameServers: Check = (settings) => {
  const { zones = [], nameServers = [] } = settings.dns ?? {};
  const ofShape = zones.length > 0 ? shapeProblem(settings) : undefined;
  if (ofShape !== undefined) return [ofShape];
  // `quorumMembers` reports missing nodes.
  const quorum = quorumNodesOf(settings);
  const galeraNodes = quorum.flatMap(({ name, site }) =>
    site === "vps" && quorum.length > 1 ? [name] : [],
  );
  const problems: Problem[] = [];
  if (zones.length > 0 && galeraNodes.length === 1 && nameServers.length === 1) {
    const message = `expected ${minimumCount} name servers, got 1; most registries require two, and no name resolves while the VPS is down`;
    const fix = editFix(`run two control planes on VPS, each with a name server, ${elsewhere}`);
    problems.push({ path: "dns.nameServers", message, ...fix, isWarning: true });
  } else if (zones.length > 0 && nameServers.length < minimumCount) {
    const count =
      galeraNodes.length === 1 ? "1 name server" : `at least ${minimumCount} name servers`;
    problems.push({
      path: "dns.nameServers",
      message: `expected ${count}, got ${nameServers.length}`,
      ...editFix("add {host: ns1.<zone>, node: <name of a VPS>} for each VPS"),
    });
  }
  const unused = galeraNodes.filter((name) =>
    nameServers.every((nameServer) => nameServer?.node !== name),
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
        const other = key === "node" ? unused.shift() : placeholder("another host name");
        const fix =
          other === undefined || nameServers.length > galeraNodes.length
            ? removalFix(`dns.nameServers[${index}]`)
            : settingFix(path, other);
        problems.push({ path, message, ...fix });
      } else if (key === "node" && galeraNodes.length > 0 && !galeraNodes.includes(value)) {
        const message = `expected a VPS with a Galera node (${galeraNodes.join(", ")}), got ${formatValue(value)}`;
        const fix = settingFix(path, unused.shift() ?? placeholder("name of a VPS"));
        problems.push({ path, message, ...fix, ...ofGalera });
      }
      seen.set(`${key} ${value}`, first ?? path);
    }
  }
  return problems;
};
