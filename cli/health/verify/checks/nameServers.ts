import { type Finding, ok } from "../../checks/check";
import type { ClusterCheck } from "../check";
import { type Diagnosis, failed } from "../diagnosis";
import { dnsFlagsOf, tcpQuery } from "../dnsMessage";
import { inBatches } from "../inBatches";
import { type Probe, withoutPods } from "../probes";
import type { Sandbox } from "../sandbox";
import { lackingZones, type NameServer, notServed, zonesOf } from "../zones";

/** The nslookup of BusyBox has no TCP. This prints the id and the flags of the response. */
const tcpScript = `{ printf "$1"; sleep 2; } | timeout 4 nc "$2" 53 2>/dev/null | od -An -tx1 -j2 -N4 2>/dev/null | grep .`;

/** `statusOf` returns undefined without a response. */
const protocols = [
  {
    name: "UDP",
    command: (zone: string, address: string) => ["nslookup", "-type=soa", `${zone}.`, address],
    statusOf: (output: string): string | undefined => {
      if (output.includes("Non-authoritative")) return "no authority";
      return output.includes("origin =")
        ? "NOERROR"
        : /can't find \S+ (No answer|\w+)/i.exec(output)?.[1];
    },
  },
  {
    name: "TCP",
    command: (zone: string, address: string) => {
      const bytes = tcpQuery(zone, "SOA")
        .toString("hex")
        .replaceAll(/../g, String.raw`\x$&`);
      return ["sh", "-c", tcpScript, "sh", bytes, address];
    },
    statusOf: (output: string): string | undefined => {
      const header = Buffer.from(output.replaceAll(" ", ""), "hex");
      if (header.length < 4) return undefined;
      const { status, isAuthoritative } = dnsFlagsOf(header);
      return status === "NOERROR" && !isAuthoritative ? "no authority" : status;
    },
  },
] as const;

const silent = (from: string, { node }: NameServer): Diagnosis =>
  from === node
    ? {
        cause: "the name server does not run",
        fix: `kubectl --namespace dns get pods --field-selector spec.nodeName=${node}`,
      }
    : {
        cause: `if it answers on ${node}, its Service is missing or the network between the nodes fails; cert-manager needs every name server`,
        fix: "hybrid up; then hybrid verify --only kubespan --only network",
      };

async function ask(
  sandbox: Sandbox,
  { node, pod }: Probe,
  server: NameServer,
  zone: string,
): Promise<Finding | undefined> {
  const outcomes = await sandbox.exec(
    pod,
    protocols.map(({ command }) => command(zone, server.address)),
  );
  const statuses = protocols.map(({ statusOf }, index) => statusOf(outcomes[index]?.output ?? ""));
  const name = `${server.host} (${server.address})`;
  const lost = protocols
    .filter((_, index) => statuses[index] === undefined)
    .map((protocol) => protocol.name);
  if (lost.length > 0)
    return failed(
      node.name,
      `${name} does not answer pods by ${lost.join(" or ")}`,
      silent(node.name, server),
    );
  const status = statuses.findLast((answer) => answer !== "NOERROR");
  return status === undefined
    ? undefined
    : failed(node.name, `${name} does not serve ${zone}, got ${status}`, notServed(status));
}

/** One zone shows the path. The check `delegation` asks each name server for each zone. */
export const nameServers: ClusterCheck = {
  title: "querying the name servers from each node",
  lacking: lackingZones,
  run: async (context) => {
    const {
      zones: [zone = ""],
      servers,
      absent,
    } = await zonesOf(context);
    if (servers.length === 0) return absent;
    const hosts = servers.map(({ host }) => host).join(", ");
    const probes = await context.probes();
    const findings = await inBatches(probes.running, async (probe) => {
      const results = await Promise.all(
        servers.map((server) => ask(context.sandbox, probe, server, zone)),
      );
      const problems = results.filter((result) => result !== undefined);
      return problems.length > 0
        ? problems
        : [ok(probe.node.name, `pods get answers from ${hosts} by UDP and TCP`)];
    });
    return [...findings, ...absent, ...withoutPods(probes)];
  },
};
