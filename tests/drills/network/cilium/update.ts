import { Resolver } from "node:dns/promises";
import { seconds } from "../../grounds/daemons/command";
import { referenceTo } from "../../../../lab/kubernetes/apiObject";
import { applyIssuers, challengesOf } from "./certificates";
import { type Context, rollOutNameServers } from "../../grounds/cilium/deployment";
import { type Example, ofKind } from "../../grounds/cilium/example";

function answers(address: string, name: string): Promise<boolean> {
  const resolver = new Resolver({ timeout: 3_000, tries: 1 });
  resolver.setServers([address]);
  return resolver.resolve4(name).then(
    () => true,
    () => false,
  );
}

/** Starts with the name servers of 0.3.0, which have host ports, and updates them while a resolver asks both. */
export async function updateNameServers(context: Context, released: Example): Promise<void> {
  const { stage } = context;
  const name = released.settings.dns.nameServers[0]?.host ?? "";
  const servers = stage.nodes.filter(({ site }) => site === "vps");
  const ask = (): Promise<boolean[]> =>
    Promise.all(servers.map(({ address }) => answers(address, name)));
  await context.step("ordering certificates with the name servers of 0.3.0", async () => {
    await rollOutNameServers(context, released);
    await context.eventually("both answer the internet", [true, true], ask);
    await applyIssuers(stage);
    await context.eventually(
      "the self-check of DNS-01 times out at the other VPS",
      true,
      async () =>
        (await challengesOf(stage)).some((one) =>
          /^DNS-01.*192\.0\.2\.\d:53: i\/o timeout/.test(one),
        ),
    );
    // Pebble does not wait for the second name server, so no order may continue during the update.
    for (const issuer of ofKind(stage.example, "ClusterIssuer"))
      await stage.client.delete(referenceTo(issuer), { isForced: true });
  });
  await context.step("updating the name servers", async () => {
    const queries: Promise<boolean[]>[] = [];
    const timer = setInterval(() => queries.push(ask()), 50);
    await rollOutNameServers(context, stage.example);
    await seconds(1);
    clearInterval(timer);
    const rounds = await Promise.all(queries);
    const unanswered = servers.map(
      (_, index) => rounds.filter((round) => round[index] === false).length,
    );
    context.measure(`unanswered of ${rounds.length} queries to each`, unanswered.join(", "));
    context.check(
      "each has restarted",
      unanswered.map((count) => count > 0),
      [true, true],
    );
    context.check(
      "moments in which neither answered",
      rounds.filter((round) => !round.includes(true)).length,
      0,
    );
  });
}
