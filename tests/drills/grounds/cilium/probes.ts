import { programOf } from "../daemons/prerequisites";
import type { Flow, Probe } from "./flow";
import type { Sandbox } from "./sandbox";
import { type CiliumStage, rootFile } from "./stage";

export interface Attempt extends Probe {
  readonly client: { readonly name: string; readonly sandbox: Sandbox };
  /** For the report. */
  readonly server: string;
  readonly expected: RegExp;
}

/** Clients at a time. */
const concurrency = 12;

async function resultsOf(
  attempts: readonly Attempt[],
  seconds: number,
): Promise<ReadonlyMap<Attempt, string>> {
  const results = new Map<Attempt, string>();
  const sandboxes = new Set(attempts.map(({ client }) => client.sandbox)).values();
  const command = [
    "env",
    `SSL_CERT_FILE=${rootFile}`,
    "SSL_CERT_DIR=/none",
    programOf("peer"),
    "probe",
    String(seconds),
  ];
  const work = async (): Promise<void> => {
    for (const sandbox of sandboxes) {
      const own = attempts.filter(({ client }) => client.sandbox === sandbox);
      const probes = own.map(({ host, port, protocol = "TCP", query, url }) => ({
        host,
        port,
        protocol,
        query,
        url,
      }));
      const found = JSON.parse(await sandbox.run(command, JSON.stringify(probes))) as string[];
      for (const [index, one] of own.entries()) results.set(one, found[index] ?? "");
    }
  };
  await Promise.all(Array.from({ length: concurrency }, work));
  return results;
}

/** A line for each attempt with another result than the expected one. A busy machine can cause a timeout, so it is repeated. */
export async function failuresOf(attempts: readonly Attempt[]): Promise<readonly string[]> {
  const first = await resultsOf(attempts, 3);
  const late = attempts.filter((one) => {
    const result = first.get(one) ?? "";
    // A resolver reports its own timeout as SERVFAIL.
    return result === "SERVFAIL" || (result.endsWith("timeout") && !one.expected.test("timeout"));
  });
  return [...new Map([...first, ...(await resultsOf(late, 10))])]
    .filter(([{ expected }, result]) => !expected.test(result))
    .map(
      ([{ client, server, port, protocol = "TCP", url = "" }, result]) =>
        `${client.name} → ${server} ${port}/${protocol}${url && ` ${url}`}: ${result}`,
    )
    .toSorted();
}

/** From each client of a flow to each of its servers. */
export function attemptsOf(
  stage: CiliumStage,
  { from, to, expected = /^open$/, ...probe }: Flow,
): readonly Attempt[] {
  const peersOf = (peers: RegExp | string) => {
    if (peers === "nodes") return stage.nodes;
    if (typeof peers === "string")
      return [
        { name: peers, address: peers, sandbox: stage.world[peers === "lan" ? "lan" : "visitor"] },
      ];
    return stage
      .podsOf(peers)
      .map((pod) => ({ ...pod, name: `${pod.workload.id} on ${pod.node.name}` }));
  };
  const servers = peersOf(to);
  return peersOf(from).flatMap((client) =>
    servers.map(({ name, address }) => ({
      ...probe,
      client,
      server: name,
      host: address,
      expected,
    })),
  );
}
