import { readEvents } from "../../../cli/deploy/preview/events";
import { previewReport } from "../../../cli/deploy/preview/report";
import { noteDecrypted } from "../../../config/problems/decrypted";
import { validate } from "../../../platform/settings/validate";
import { exampleInput } from "../../support/examples";
import type { Sections } from "../../support/featureExamples";
import { merged } from "../../support/settings";

const www = "www.example.org";
const provider = { name: "cloudflare", zones: ["example.org"] };
const managed = "DNS records that the cluster manages";
const manual = "DNS records to create";

/** The report of a run with one route, between its headline and the backups. */
function linesOf(
  example: string,
  changes: object,
  hostnames: readonly string[] = [www],
): readonly string[] {
  const { settings, problems } = validate(merged(exampleInput(example), changes) as Sections);
  expect(problems).toEqual([]);
  const type = "kubernetes:gateway.networking.k8s.io/v1:HTTPRoute";
  const inputs = { spec: { parentRefs: [{ name: "shared" }], hostnames } };
  const outputs = { nodes: [{ name: "vps-0", address: "203.0.113.1" }] };
  const log = [
    { resourcePreEvent: { metadata: { op: "same", type, new: { inputs } } } },
    { resOutputsEvent: { metadata: { type: "pulumi:pulumi:Stack", new: { outputs } } } },
  ].map((event) => JSON.stringify(event));
  const lines = previewReport("prod", readEvents(log.join("\n")), {}, [], settings, true).split(
    /\n\s*/,
  );
  const start = lines.findIndex((line) => [managed, manual, "Backups"].includes(line));
  return lines.slice(start, lines.indexOf("Backups"));
}

it.each<readonly [string, string, object, readonly unknown[]]>([
  [
    "own zones",
    "hybrid",
    {},
    [managed, "A 203.0.113.1, <address of vps-1> (on its name servers)", www],
  ],
  [
    "a static record",
    "hybrid",
    {
      dns: {
        zones: [
          { name: "example.org", records: [{ name: "www", type: "A", values: ["192.0.2.1"] }] },
        ],
      },
    },
    [managed, "A 192.0.2.1 (a record in hybrid:dns.zones)", www],
  ],
  [
    "a provider",
    "home",
    { dns: { provider } },
    [managed, "A 10.0.3.19 (at Cloudflare)", www, expect.stringMatching(/^Only your LAN.*rebind/)],
  ],
  [
    "dynamic DNS",
    "home",
    { dns: { provider, target: "me.example.net" } },
    [
      managed,
      "CNAME me.example.net (at Cloudflare)",
      www,
      "me.example.net must lead to ports 80 and 443 of 10.0.3.19.",
    ],
  ],
  ["no zone", "one-vps", {}, [manual, `${www}.  A  203.0.113.1`]],
  [
    "a proxy",
    "home",
    { gateway: { proxy: { tls: false, address: "10.0.3.2" } } },
    [
      manual,
      `${www}.  A  10.0.3.2`,
      "Your proxy must lead to port 80 of 10.0.3.19.",
      expect.stringMatching(/^Only your LAN/),
    ],
  ],
])("prints where a host name points with %s", (_, example, changes, expected) => {
  expect(linesOf(example, changes)).toEqual(expected);
});

it("promises no record for a listener without a route", () => {
  expect(linesOf("hybrid", {}, [])[1]).toContain("once a route has the name");
});

it("lists the routes of the owner's code on a few lines, without unknown names", () => {
  const names = Array.from({ length: 20 }, (_, index) => `app-${index + 10}.example.org`);
  const lines = linesOf("hybrid", {}, [www, ...names, "04da6b54-80e4-46f7-96ec-b56ff0331ba9"]);
  expect(lines.slice(2).join(" ")).toBe([...names, www].join(", "));
  expect(lines).toHaveLength(7);
  expect(linesOf("one-vps", {}, ["own.example.net"])).toContain("own.example.net.  A  203.0.113.1");
});

it("prints nothing without a host name", () => {
  expect(linesOf("home", { gateway: { hostnames: [] } }, [])).toEqual([]);
});

it("prints no CNAME from the name of dynamic DNS to itself", () => {
  const lines = linesOf("home", { dns: { target: "me.example.net" } }, ["me.example.net"]);
  expect(lines.filter((line) => line.includes("CNAME"))).toEqual([
    `${www}.  CNAME  me.example.net.`,
  ]);
});

describe("the static records", () => {
  const records = [
    { name: "@", type: "MX", ttlSeconds: 3_600, values: ["10 mail", "20 mail.example.net."] },
    { name: "@", type: "TXT", values: ["v=spf1 mx -all"] },
    { name: "NAS", type: "CNAME", values: ["Box.Example.net."] },
  ];
  const input = merged(exampleInput("hybrid"), {
    dns: { zones: [{ name: "example.org", records }] },
  });
  const step = (op: string, name: string, recordType: string): string => {
    const type = "kubernetes:dns.cav.enablers.ob/v1alpha2:ClusterRRset";
    const inputs = { spec: { name, type: recordType } };
    return JSON.stringify({ resourcePreEvent: { metadata: { op, type, new: { inputs } } } });
  };

  function staticLinesOf(...log: readonly string[]): readonly string[] | undefined {
    const { settings } = validate(input as Sections);
    const report = previewReport("prod", readEvents(log.join("\n")), {}, [], settings);
    return /(?<=^Static DNS records\n)(.+\n?)+/m.exec(report)?.[0].trim().split(/\n */);
  }

  it("are all listed without a state", () => {
    expect(staticLinesOf(step("create", "example.org.", "MX"))).toEqual([
      "example.org.      3600  MX     10 mail.example.org.",
      "example.org.      3600  MX     20 mail.example.net.",
      'example.org.      300   TXT    "v=spf1 mx -all"',
      "nas.example.org.  300   CNAME  box.example.net.",
    ]);
  });

  it("are listed for a deployed stack only if they change", () => {
    const unchanged = step("same", "example.org.", "MX");
    expect(staticLinesOf(unchanged)).toBeUndefined();
    expect(staticLinesOf(unchanged, step("update", "example.org.", "TXT"))).toEqual([
      'example.org.  300  TXT  "v=spf1 mx -all"',
    ]);
  });

  // The values stay secret until the process ends, so this test is the last.
  it("show no encrypted name or value, also in another spelling", () => {
    noteDecrypted("dns.zones[0].records[2].name", "NAS");
    noteDecrypted("dns.zones[0].records[2].values[0]", "Box.Example.net.");
    const lines = staticLinesOf(step("create", "example.org.", "MX"));
    expect(lines?.at(-1)).toMatch(/^\[secret] +300 +CNAME +\[secret]$/);
  });
});
