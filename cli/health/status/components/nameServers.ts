import { nodeNameOf } from "../../../stack/cluster/objects";
import type { StatusContext } from "../context";
import { outcomeOf, type Problem } from "../report";
import { servingPods, type Workload, workloadsIn } from "../workloads";
import { galeraOf } from "./galera";

const runbook = "docs/runbooks/dns-database.md#a-name-server-is-down";

const nameServerOn = (node: string): string => `pdns-${node}`;

/** PowerDNS ends if it starts without its database: the Galera node beside it, or any for the API. */
function lacksDatabase({ cluster }: StatusContext, node: string | undefined): boolean {
  const galera = galeraOf(cluster);
  if (galera === undefined) return false;
  return !servingPods(cluster, galera).some(
    (pod) => node === undefined || nodeNameOf(pod) === node,
  );
}

/** Gives the failure of a workload of `hybrid:dns` its impact. Only the loss of all name servers is `down`. */
export function withDnsImpact(
  context: StatusContext,
  workload: Workload,
  problem: Problem,
): Problem {
  if (outcomeOf(problem.state) !== "failure") return problem;
  const { cluster, settings } = context;
  const nodes = settings.dns.nameServers.map(({ node }) => node);
  const node = nodes.find((name) => nameServerOn(name) === workload.name);
  const isPowerDns = workload.name.startsWith(nameServerOn(""));
  const waitsForGalera = isPowerDns && problem.kind === "crash" && lacksDatabase(context, node);
  const found: Problem = waitsForGalera
    ? {
        kind: "database",
        state: problem.state,
        cause: `${workload.name} cannot start without its Galera node`,
        next: `repair Galera first (${runbook})`,
        hasRunbook: true,
      }
    : problem;
  // An old pod still serves after a failed update.
  if (problem.state !== "down") return found;
  if (node === undefined)
    return {
      ...found,
      state: "degraded",
      impact: "the name servers answer, but records may not change",
    };
  const working = workloadsIn(cluster, workload.namespace)
    .filter(({ name }) => nodes.map(nameServerOn).includes(name))
    .filter((server) => servingPods(cluster, server).length > 0).length;
  return {
    ...found,
    cause: `the name server on ${node} is down: ${found.cause}`,
    next: found.hasRunbook ? found.next : `${found.next} (${runbook})`,
    state: working > 0 ? "degraded" : "down",
    impact:
      working > 0
        ? `${working} of ${nodes.length} name servers run, so a lookup can take longer`
        : "no name of your zones resolves once the caches have expired",
  };
}
