import type { Rejection } from "./fixture";

const zone = (...records: object[]): object => ({
  dns: { zones: [{ name: "example.org", records }] },
});
const record = (name: string, type: string, ...values: string[]): object => ({
  name,
  type,
  values,
});
const records = "dns.zones[0].records";

/** One record that the program or one of its components creates, and the message without the path. */
const reserved: readonly (readonly [condition: string, record: object, message: string])[] = [
  [
    "a CNAME at a host name of the Gateway",
    record("ai", "CNAME", "other.example.net."),
    'expected no CNAME record for ai.example.org, got "other.example.net."; a route of the Gateway with this name gets no address from ExternalDNS',
  ],
  [
    "a delegation of a host name of the Gateway",
    record("www", "NS", "ns.example.net."),
    "expected no delegation of www.example.org, got one; it contains www.example.org, a host name of the Gateway",
  ],
  [
    "a CNAME for the challenge of a host name of the Gateway",
    record("_acme-challenge.www", "CNAME", "www.example.net."),
    "expected no CNAME record at _acme-challenge.www.example.org, got one; cert-manager creates it for DNS-01 challenges",
  ],
  [
    "an NS record at the zone apex",
    record("@", "NS", "ns.example.net."),
    "expected no NS record at the zone apex, got one; the program creates it from hybrid:dns.nameServers",
  ],
  [
    "an address of a name server",
    record("ns1", "A", "192.0.2.1"),
    "expected no A record for the name server ns1.example.org, got one; the program creates it with the address of talos-vps-cp-0",
  ],
  [
    "a CNAME at a name server",
    record("ns1", "CNAME", "c.example.net."),
    "expected no other record at the CNAME ns1.example.org, got hybrid:dns.nameServers[0]",
  ],
  [
    "a delegation of a name server",
    record("ns1", "NS", "ns.example.net."),
    "expected no delegation of ns1.example.org, got one; it contains the name server ns1.example.org",
  ],
];

/** Invalid zones and records, and records that conflict with others. */
export const rejectedZones: readonly Rejection[] = [
  ...reserved.map(([condition, one, message]): Rejection => [
    condition,
    zone(one),
    [`${records}[0]: ${message}`],
  ]),
  [
    "a CAA record that forbids Let's Encrypt",
    zone(record("@", "CAA", '0 issue "ca.example"')),
    [
      `${records}[0].values: expected a CAA value that allows letsencrypt.org with dns-01, got 0 issue "ca.example"; the Gateway would get no certificate for www.example.org`,
    ],
  ],
  [
    "a critical CAA value with an unknown tag",
    zone(record("@", "CAA", '128 future "x"')),
    [
      `${records}[0].values[0]: expected the flag 0 for a tag that letsencrypt.org does not know, got "128 future \\"x\\""; the Gateway would get no certificate for www.example.org`,
    ],
  ],
  [
    "an unknown record type",
    zone(record("@", "SPF", "v=spf1")),
    [`${records}[0].type: expected one of A, AAAA, CAA, CNAME, MX, NS, SRV, TXT, got "SPF"`],
  ],
  [
    "an SOA record",
    zone(record("@", "SOA", "ns1.example.org. ops.example.org. 1 2 3 4 5")),
    [`${records}[0].type: expected one of A, AAAA, CAA, CNAME, MX, NS, SRV, TXT, got "SOA"`],
  ],
  [
    "a TTL below 30 seconds",
    zone({ name: "blog", type: "A", ttlSeconds: 5, values: ["192.0.2.1"] }),
    [`${records}[0].ttlSeconds: expected at least 30, got 5`],
  ],
  [
    "a number and a boolean as record values",
    zone({ name: "@", type: "TXT", values: [123.45, true] }),
    [
      `${records}[0].values[0]: expected a string, got 123.45`,
      `${records}[0].values[1]: expected a string, got true`,
    ],
  ],
  [
    "several invalid records with all problems",
    zone(
      record("www.example.org", "A", "192.0.2.1"),
      record("mail", "A", "192.0.2.999", "192.0.2.1"),
      record("other.example.net.", "TXT", '"quoted"'),
    ),
    [
      `${records}[0].name: expected a trailing dot, because 'www.example.org' means 'www.example.org.example.org.', got "www.example.org"`,
      `${records}[1].values[0]: expected an IPv4 address, got "192.0.2.999"`,
      `${records}[2].name: expected a name in the zone example.org, got "other.example.net."`,
      `${records}[2].values[0]: expected the text without quotes, which are added automatically, got "\\"quoted\\""`,
    ],
  ],
  [
    "host names without a trailing dot that have no records",
    zone(
      record("@", "MX", "10 mail.example.net"),
      record("blog", "CNAME", "pages.example.net"),
      record("_sip._tcp", "SRV", "0 5 5060 sip.example.net"),
      record("sub", "NS", "ns.example.net"),
      record("*", "A", "192.0.2.1"),
    ),
    [
      `${records}[0].values[0]: expected a trailing dot, got "10 mail.example.net", which means 'mail.example.net.example.org.', a name without records`,
      `${records}[1].values[0]: expected a trailing dot, got "pages.example.net", which means 'pages.example.net.example.org.', a name without records`,
      `${records}[2].values[0]: expected a trailing dot, got "0 5 5060 sip.example.net", which means 'sip.example.net.example.org.', a name without records`,
      `${records}[3].values[0]: expected a trailing dot, got "ns.example.net", which means 'ns.example.net.example.org.', a name without records`,
    ],
  ],
  [
    "a CNAME at the zone apex",
    zone(record("@", "CNAME", "www.example.net.")),
    [
      `${records}[0]: expected no CNAME at the zone apex, got one; it cannot exist next to SOA and NS records`,
    ],
  ],
  [
    "a CNAME with two values and with another record",
    zone(record("blog", "CNAME", "a.example.net.", "b.example.net."), record("blog", "TXT", "x")),
    [
      `${records}[0]: expected no other record at the CNAME blog.example.org, got hybrid:${records}[1] (TXT)`,
    ],
  ],
  [
    "a CNAME with two values",
    zone(record("blog", "CNAME", "a.example.net.", "b.example.net.")),
    [`${records}[0].values[1]: expected one value for the CNAME blog.example.org, got 2`],
  ],
  [
    "two entries of the same name and type in different spelling",
    zone(record("blog", "A", "192.0.2.1"), record("BLOG.example.org.", "A", "192.0.2.2")),
    [
      `${records}[1]: expected one entry for blog.example.org A, got another one in addition to hybrid:${records}[0]`,
    ],
  ],
  [
    "a duplicate value in different spelling",
    zone(record("@", "MX", "10 mail.example.net.", "010 MAIL.example.net.")),
    [
      `${records}[0].values[1]: expected each value once, got "10 mail.example.net.", which is also hybrid:${records}[0].values[0]`,
    ],
  ],
  [
    "an MX record that points to a CNAME",
    zone(record("@", "MX", "10 mail"), record("mail", "CNAME", "mx.example.net.")),
    [
      `${records}[0].values[0]: expected a name with address records, got "mail.example.org", which is a CNAME (hybrid:${records}[1]); MX records must not point to one`,
    ],
  ],
  [
    "a delegation to a name server without glue",
    zone(record("sub", "NS", "ns.sub", "ns.example.net.")),
    [
      `${records}[0].values[0]: expected a name server with an address record, got "ns.sub.example.org", which has none in the zone example.org`,
    ],
  ],
  [
    "a record below a delegation that is not glue",
    zone(
      record("sub", "NS", "ns.sub"),
      record("ns.sub", "A", "192.0.2.1"),
      record("www.sub", "A", "192.0.2.2"),
    ),
    [
      `${records}[2]: expected no A record at www.sub.example.org, got one; hybrid:${records}[0] delegates sub.example.org`,
    ],
  ],
  [
    "a delegation of a wildcard",
    zone(record("*", "NS", "ns.example.net.")),
    [
      `${records}[0]: expected a name without a wildcard, got "*.example.org"; a wildcard cannot be delegated`,
    ],
  ],
  [
    "records that belong to another zone of the file",
    {
      dns: {
        zones: [
          {
            name: "example.org",
            records: [record("a.sub", "A", "192.0.2.1"), record("b.example.net", "TXT", "x")],
          },
          { name: "sub.example.org" },
          { name: "example.net" },
        ],
      },
    },
    [
      `${records}[1].name: expected a name in the zone example.org, got "b.example.net"`,
      `${records}[0]: expected a name in the zone example.org, got "a.sub.example.org", which is in the zone sub.example.org`,
    ],
  ],
  [
    "a duplicate zone, and a zone of one label",
    { dns: { zones: [{ name: "example.org" }, { name: "Example.ORG." }, { name: "org" }] } },
    [
      'dns.zones[1].name: expected each zone once, got "Example.ORG.", which is also hybrid:dns.zones[0]',
      'dns.zones[2].name: expected a zone of at least two labels, got "org"',
    ],
  ],
  [
    "a single name server at home",
    { dns: { nameServers: [{ host: "ns1.example.org", node: "talos-pve-worker-0" }] } },
    [
      "dns.nameServers: expected at least 2 name servers, got 1",
      'dns.nameServers[0].node: expected a VPS with a Galera node (talos-vps-cp-0, talos-vps-cp-1), got "talos-pve-worker-0"',
    ],
  ],
  [
    "two name servers with the same host and node",
    {
      dns: {
        nameServers: [
          { host: "ns1.example.org", node: "talos-vps-cp-0" },
          { host: "ns1.example.org", node: "talos-vps-cp-0" },
        ],
      },
    },
    [
      'dns.nameServers[1].host: expected another host, got "ns1.example.org", which hybrid:dns.nameServers[0].host uses',
      'dns.nameServers[1].node: expected another node, got "talos-vps-cp-0", which hybrid:dns.nameServers[0].node uses',
    ],
  ],
  [
    "Galera timeouts that contradict each other",
    { dns: { galera: { keepaliveSeconds: 10, inactiveSeconds: 15, installSeconds: 5 } } },
    [
      "dns.galera.suspectSeconds: expected at least three times keepaliveSeconds (10), so that one lost packet has no effect, got 15",
      "dns.galera.inactiveSeconds: expected more than suspectSeconds (15), got 15",
      "dns.galera.installSeconds: expected at least inactiveSeconds (15), got 5",
    ],
  ],
  [
    "a Galera disk larger than the local-path volumes",
    { dns: { databaseGiB: 50 } },
    [
      "dns.databaseGiB: expected at most the size of the local-path volumes, got 50: talos-vps-cp-0 has 40, talos-vps-cp-1 has 40, talos-pve-worker-0 has 40",
    ],
  ],
  [
    "a wildcard host name outside all zones and a valid one",
    { gateway: { hostnames: ["*.example.org", "*.example.net"] } },
    [
      'gateway.hostnames[1]: expected a host name without a wildcard, got "*.example.net"; wildcard certificates need a zone in hybrid:dns',
    ],
  ],
];
