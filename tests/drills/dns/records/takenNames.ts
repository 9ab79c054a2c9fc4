import { wildcardLines } from "../../../../cli/deploy/preview/records";
import { cacheSeconds } from "../../../../components/galeraDns/powerdns/configuration";
import { settings } from "../../../support/settings";
import { addressRecord, type DnsStage, nameServers, query } from "../../grounds/daemons/dns/stage";
import type { Drill } from "../../harness/drill";

const zone = "taken.test";
const [wildcard, gateway] = ["198.51.100.9", "203.0.113.1"];
const route = `shop.eu.${zone}`;
const neighbours = ["eu", "blog.eu", "a.blog.eu", "cdn.shop.eu", "us", "blog.us"];

/** The records that the plan proposes for the route. */
function proposedRecords() {
  const records = [{ name: "*", type: "A" as const, values: [wildcard] }];
  const stack = settings({ dns: { zones: [{ name: "example.org" }, { name: zone, records }] } });
  return wildcardLines(stack, {}, [route])
    .slice(1)
    .map((line) => line.split(/ +/))
    .map(([name = "", , , value = ""]) => addressRecord(name, value));
}

export const takenNames: Drill<DnsStage> = {
  name: "taken names",
  description:
    "a route takes names from a wildcard, and the records of the plan bring each one back",
  run: async (context) => {
    const { api, servers } = context.stage;
    const seconds = cacheSeconds.packet + cacheSeconds.query + 120;
    const expectLost = async (when: string, expected: string): Promise<void> => {
      for (const { address } of servers) {
        const lost = async (): Promise<string> => {
          const answers = await Promise.all(
            neighbours.map((name) => query(address, `${name}.${zone}`)),
          );
          return neighbours.filter((_, index) => answers[index] !== wildcard).join(" ");
        };
        await context.eventually(`${address}: lost names ${when}`, expected, lost, seconds);
      }
    };
    await api.createZone(`${zone}.`, nameServers);
    await api.patch(`${zone}.`, [addressRecord(`*.${zone}.`, wildcard)]);
    await expectLost("before the route", "");
    await api.patch(`${zone}.`, [addressRecord(`${route}.`, gateway)]);
    await expectLost("with the route", "eu blog.eu a.blog.eu cdn.shop.eu");
    await api.patch(`${zone}.`, proposedRecords());
    await expectLost("with the records of the plan", "");
    for (const { address } of servers)
      context.check(`${address}: the route`, await query(address, route), gateway);
  },
};
