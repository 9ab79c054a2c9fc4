import { zoneProblems } from "../../../../config/model/dns/plan";
import type { RecordType } from "../../../../config/sections/values/recordValues";

const fixedWidth = (index: number): string => String(index).padStart(4, "0");

/* The bytes of each record are those of RFC 1035, 4.1.3, with a compressed name. */
it.each<readonly [RecordType, number, (index: number) => string]>([
  ["A", 16, (index) => `10.0.${index >> 8}.${index % 256}`],
  ["AAAA", 28, (index) => `2001:db8::${index}`],
  ["MX", 32, (index) => `10 ${fixedWidth(index)}.example.net.`],
  ["SRV", 36, (index) => `0 0 1 ${fixedWidth(index)}.example.net.`],
  ["CAA", 27, (index) => `0 issue "${fixedWidth(index)}.net"`],
  ["TXT", 318, (index) => `${fixedWidth(index)}${"ü".repeat(150)}`],
])("a record set of %s holds 64,000 bytes, %i for each value", (type, bytes, valueOf) => {
  const problemsOf = (length: number) => {
    const values = Array.from({ length }, (_, index) => valueOf(index));
    const records = [{ name: "many", type, ttlSeconds: 300, values }];
    return zoneProblems({ zones: [{ name: "example.org", dnssec: false, records }] });
  };
  const most = Math.floor(64_000 / bytes);
  expect(problemsOf(most)).toEqual([]);
  expect(problemsOf(most + 1)).toMatchObject([
    {
      path: "dns.zones[0].records[0]",
      message: expect.stringContaining(`got ${(most + 1) * bytes} in ${most + 1} values`) as string,
      finding: { name: "record-sets-fit-an-answer" },
    },
  ]);
});
