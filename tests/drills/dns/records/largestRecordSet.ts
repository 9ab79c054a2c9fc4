import { zoneProblems } from "../../../../config/model/dns/plan";
import { attempt } from "../../grounds/daemons/command";
import { addressRecord, type DnsStage, ports, query, zone } from "../../grounds/daemons/dns/stage";
import type { Drill } from "../../harness/drill";

export const largestRecordSet: Drill<DnsStage> = {
  name: "largest record set",
  description:
    "PowerDNS answers with the most addresses that the checks accept, and not with 100 more",
  run: async (context) => {
    const { api, servers } = context.stage;
    for (const [length, problems, answers] of [
      [4_000, 0, 4_000],
      [4_100, 1, 0],
    ] as const) {
      const name = `many-${length}.${zone}`;
      const values = Array.from({ length }, (_, index) => `10.1.${index >> 8}.${index % 256}`);
      const records = [{ name, type: "A" as const, ttlSeconds: 60, values }];
      const found = zoneProblems({ zones: [{ name: zone, dnssec: false, records }] });
      context.check(`problems of ${length} addresses`, found.length, problems);
      const marker = `stored-${length}.${zone}`;
      await api.patch(zone, [
        { name, type: "A", ttl: 60, records: values },
        addressRecord(marker, "192.0.2.1"),
      ]);
      for (const { address } of servers) {
        await context.eventually(`${address}: the change`, "192.0.2.1", () =>
          query(address, marker),
        );
        const { stdout } = await attempt("dig", [
          `@${address}`,
          "-p",
          `${ports.dns}`,
          "+tcp",
          "+short",
          name,
        ]);
        context.check(
          `${address}: answers of ${length}`,
          stdout.match(/^10\./gm)?.length ?? 0,
          answers,
        );
      }
      await api.patch(zone, [addressRecord(name), addressRecord(marker)]);
    }
  },
};
