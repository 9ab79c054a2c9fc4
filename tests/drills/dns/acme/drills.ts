import { X509Certificate } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { dnsSolver } from "../../../../components/galeraDns/dns01";
import { cacheSeconds } from "../../../../components/galeraDns/powerdns/configuration";
import { readyTimeoutSeconds } from "../../grounds/daemons/timeouts";
import { dnsNeeds, type Needs } from "../../grounds/daemons/prerequisites";
import type { PowerDnsApi } from "../../grounds/daemons/dns/api";
import { type DnsStage, query, zone } from "../../grounds/daemons/dns/stage";
import type { Drill } from "../../harness/drill";
import { until } from "../../grounds/daemons/command";
import { type Challenge, order, type Solver } from "./order";
import { startPebble } from "../../grounds/daemons/acme/pebble";

const { ttl } = dnsSolver([]).dns01.webhook.config;

/** Adds or removes one value of a TXT record set, as cert-manager-webhook-pdns does. */
async function changeChallenge(
  api: PowerDnsApi,
  { name, value }: Challenge,
  isPresent: boolean,
): Promise<void> {
  const recordSets = await api.recordSets(zone);
  const existing = recordSets.find((one) => one.name === name && one.type === "TXT")?.records ?? [];
  const others = existing.filter((record) => record !== `"${value}"`);
  const records = isPresent ? [...others, `"${value}"`] : others;
  await api.patch(zone, [{ name, type: "TXT", ttl, records }]);
}

const solverOf = ({ api, servers }: DnsStage): Solver => ({
  present: async (challenge) => {
    await changeChallenge(api, challenge, true);
    for (const { address } of servers) {
      const isServed = async (): Promise<boolean> =>
        (await query(address, challenge.name, "TXT")).includes(challenge.value);
      await until(isServed, readyTimeoutSeconds);
    }
    // The name server may still have the response to an earlier query of Pebble in its cache.
    await sleep(cacheSeconds.packet * 1_000);
  },
  cleanUp: (challenge) => changeChallenge(api, challenge, false),
});

const certificates: Drill<DnsStage> = {
  name: "certificates",
  description: "an ACME server issues certificates by DNS-01, whichever name server it queries",
  run: async (context) => {
    const { api, servers } = context.stage;
    const domain = zone.slice(0, -1);
    const challenge = `_acme-challenge.${zone}`;
    // Another order for the same name is in progress.
    await changeChallenge(api, { name: challenge, value: "other" }, true);
    for (const server of servers) {
      const pebble = await startPebble(server.server.host, server.server.directory);
      // Both names are validated by the same record.
      const names = [domain, `*.${domain}`];
      const { chain, ...failure } = await order(pebble, names, solverOf(context.stage));
      context.check(`${server.address}: failure`, failure, {});
      const issued = chain === undefined ? "" : new X509Certificate(chain).subjectAltName;
      context.check(
        `${server.address}: names`,
        issued,
        names.map((name) => `DNS:${name}`).join(", "),
      );
    }
    const left = (await api.recordSets(zone)).find(({ name }) => name === challenge);
    context.check("challenges that are left", left?.records, ['"other"']);
  },
};

/** Scenarios of `make drill NAME=acme`. */
export const drills: readonly Drill<DnsStage>[] = [certificates];

export const needs: Needs = { ...dnsNeeds, programs: ["pebble", "acme-order"] };
