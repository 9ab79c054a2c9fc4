import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { stringify } from "yaml";
import { messageOf } from "../../../base/messageOf";
import { planZones } from "../../../config/model/dns/plan";
import type { Settings } from "../../../config/sections/settings";
import { parseSettings } from "../../../platform/stackFile/stackSettings";
import { loadSettings } from "../../support/loadSettings";
import { settingsInput } from "../../support/settings";

const outside = mkdtempSync(path.join(tmpdir(), "files-beside-"));
const root = path.join(outside, "project");
mkdirSync(path.join(root, "files"), { recursive: true });
afterAll(() => {
  rmSync(outside, { recursive: true, force: true });
});

const dns = settingsInput()["dns"] as object;

let warnings: string[] = [];
beforeEach(() => {
  warnings = [];
  jest.spyOn(console, "warn").mockImplementation((text: string) => void warnings.push(text));
});

function load(sections: Readonly<Record<string, unknown>>): Settings {
  const config = { ...settingsInput(), ...sections };
  writeFileSync(path.join(root, "Pulumi.mine.yaml"), stringify({ config }));
  return loadSettings(root, "mine");
}

function errorOf(action: () => unknown): string {
  try {
    action();
  } catch (error) {
    return messageOf(error);
  }
  throw new Error("expected an error");
}

const savedForms: readonly (readonly [string, (text: string) => Buffer])[] = [
  ["UTF-8", (text) => Buffer.from(text)],
  ["CRLF and a byte order mark", (text) => Buffer.from(`\uFEFF${text.replaceAll("\n", "\r\n")}`)],
  ["CR", (text) => Buffer.from(text.replaceAll("\n", "\r"))],
  ["UTF-16LE", (text) => Buffer.from(`\uFEFF${text.replaceAll("\n", "\r\n")}`, "utf16le")],
  ["UTF-16BE", (text) => Buffer.from(`\uFEFF${text}`, "utf16le").swap16()],
];

describe("a file of an application", () => {
  const filesOf = (file: string | number): unknown => {
    const files = { "/etc/a.conf": { file }, "/etc/b.conf": "b" };
    return load({ apps: [{ name: "a", image: "a:1.0.0", site: "home", files }] }).apps[0]?.files;
  };

  it.each(savedForms)("of 130 KB in %s arrives as its text", (_name, encode) => {
    const text = `\n\tgröße: 1.10 😀\n${"<p>\n".repeat(32_500)}`;
    writeFileSync(path.join(root, "files/a.conf"), encode(text));
    expect(filesOf("./files/a.conf")).toEqual({ "/etc/a.conf": text, "/etc/b.conf": "b" });
  });

  it("can have a number as its name", () => {
    writeFileSync(path.join(root, "404"), "not found");
    expect(filesOf(404)).toMatchObject({ "/etc/a.conf": "not found" });
  });

  describe("is rejected", () => {
    beforeAll(() => {
      writeFileSync(path.join(outside, "other"), "a");
      symlinkSync(path.join(outside, "other"), path.join(root, "link"));
      writeFileSync(path.join(root, "files/nginx.conf"), "a");
      writeFileSync(path.join(root, "latin"), "a\ngröße\n", "latin1");
      writeFileSync(path.join(root, "binary"), Buffer.from([1, 0, 2]));
      writeFileSync(path.join(root, "large"), "x".repeat(900_001));
    });

    it.each([
      ["none.conf", /which does not exist\n.*in line \d+ of Pulumi\.mine\.yaml, correct the path/],
      ["files/Nginx.conf", /does not exist\n.*write files\/nginx\.conf$/],
      ["files\\nginx.conf", /does not exist\n.*write files\/nginx\.conf$/],
      ["../other", /a relative path inside the project, got "\.\.\/other"/],
      ["files/../../other", /inside the project/],
      [path.join(outside, "other"), /inside the project/],
      ["link", /a link to a file outside it/],
      ["files", /which is a directory/],
      ["latin", /whose line 2 is binary or has another encoding\n.*save latin as UTF-8/],
      ["binary", /whose line 1 is binary/],
      ["large", /at most 900,000 bytes, got "large" with 900,001/],
    ])("with the path %s", (file, message) => {
      const error = errorOf(() => filesOf(file));
      expect(error).toContain('1 problem:\n  hybrid:apps[0].files["/etc/a.conf"].file: expected');
      expect(error).toMatch(message);
    });
  });
});

describe("a zone file", () => {
  /** The record sets that the cluster gets, one line each. */
  function recordsOf(content: string | Buffer, records: readonly object[] = []): readonly string[] {
    writeFileSync(path.join(root, "a.zone"), content);
    const zones = [{ name: "example.org", file: "a.zone", records }];
    const [zone] = planZones(load({ dns: { ...dns, zones } }).dns);
    return (zone?.recordSets ?? []).map(
      ({ name, ttlSeconds, type, values }) => `${name} ${ttlSeconds} ${type} ${values.join(" | ")}`,
    );
  }

  const bind = String.raw`; größe
$TTL 1h30m
@ IN SOA old.example.net. admin.example.org. (
      2026010301 ; serial (of "today"
      1d 2h 4w 1h )
  IN NS old.example.net.
  in mx 20 Mail.Example.org.
@ MX 10 mail
mail 60 IN A 192.0.2.25
     IN 120 AAAA 2001:DB8:0::25
@ CAA 0 issue "letsencrypt.org"
text TXT "a;b (c) \"d\" \\ \195\164\064"
k._domainkey TXT ( "v=DKIM1\; k=rsa; "
    "p=abc" )
$ORIGIN _tcp
_sip SRV 0 5 5060 mail.example.org.
$ORIGIN lab.example.org.
@ A 192.0.2.1
\052 CNAME @
far NS ns.example.net.
`;

  it.each(savedForms)("of BIND in %s gives its records", (_name, encode) => {
    expect(recordsOf(encode(bind), [{ name: "own", type: "A", values: ["192.0.2.9"] }])).toEqual([
      "*.lab.example.org. 5400 CNAME lab.example.org.",
      "_sip._tcp.example.org. 5400 SRV 0 5 5060 mail.example.org.",
      'example.org. 5400 CAA 0 issue "letsencrypt.org"',
      "example.org. 5400 MX 10 mail.example.org. | 20 mail.example.org.",
      "far.lab.example.org. 5400 NS ns.example.net.",
      'k._domainkey.example.org. 5400 TXT "v=DKIM1; k=rsa; p=abc"',
      "lab.example.org. 5400 A 192.0.2.1",
      "mail.example.org. 60 A 192.0.2.25",
      "mail.example.org. 120 AAAA 2001:db8::25",
      "own.example.org. 300 A 192.0.2.9",
      String.raw`text.example.org. 5400 TXT "a;b (c) \"d\" \\ \195\164@"`,
    ]);
    expect(warnings).toEqual([]);
  });

  it.each([
    [
      "names below the root",
      "$ORIGIN .\nexample.org\t60\tIN\tNS\tns.example.net.\na.example.org\t60\tIN\tA\t192.0.2.1",
      60,
    ],
    ["the TTL of the record before", "@ 90 NS ns.example.net.\na A 192.0.2.1", 90],
    ["the TTL of the SOA record", "@ SOA a. b. 1 2 3 4 2m\na A 192.0.2.1", 120],
    ["no TTL", "a A 192.0.2.1", 300],
    ["the no-break spaces of a web page", "a\u00a060 \u00a0A\u00a0192.0.2.1\u00a0", 60],
  ])("with %s is read", (_name, text, ttl) => {
    expect(recordsOf(text)).toEqual([`a.example.org. ${ttl} A 192.0.2.1`]);
  });

  it.each([
    [
      "a 1 A 192.0.2.1 ; cf_tags=cf-proxied:false\na 1 A 192.0.2.2",
      "300 A 192.0.2.1 | 192.0.2.2",
      /line 1: got the TTL 1/,
    ],
    [
      "a 90 A 192.0.2.1\nA.example.org. 60 A 192.0.2.2",
      "60 A 192.0.2.1 | 192.0.2.2",
      /line 2: expected one TTL/,
    ],
    ["a A 192.0.2.1\na RRSIG A 13 3 abc\na NSEC b A", "300 A 192.0.2.1", /line 2: got DNSSEC keys/],
    ['a TXT "b=1" "c=2"', '300 TXT "b=1c=2"', /line 1: got 2 strings/],
  ])("gets one warning for %j", (text, record, warning) => {
    expect(recordsOf(text)).toEqual([`a.example.org. ${record}`]);
    expect(warnings).toEqual([expect.stringMatching(warning)]);
  });

  describe("with records behind Cloudflare's proxy", () => {
    const zone = `; cf_tags=cf-proxied:true
a 300 A 192.0.2.1 ; cf_tags=cf-proxied:true
b 300 A 192.0.2.2 ; cf_tags=cf-proxied:false
c 300 AAAA 2001:db8::1 ; For the old cluster cf_tags=team:db,cf-proxied:true
d 300 CNAME origin.example.net. ;cf_tags=cf-proxied:true
e 300 TXT "; cf_tags=cf-proxied:true"`;
    const deploy = (text: string): Settings => {
      writeFileSync(path.join(root, "a.zone"), text);
      const zones = [{ name: "example.org", file: "a.zone" }];
      const config = { ...settingsInput(), dns: { ...dns, zones } };
      return parseSettings(stringify({ config }), "mine", undefined, root);
    };

    it("stops a deployment at their lines, until the tags are removed", () => {
      expect(errorOf(() => deploy(zone))).toMatch(
        /1 problem:\n {2}a\.zone, lines 2, 4, 5: .*got cf-proxied:true[^]*finding: proxied-addresses/,
      );
      expect(() => deploy(zone.replaceAll("cf-proxied:true", ""))).not.toThrow();
    });

    it("stops no other command", () => {
      expect(recordsOf(zone)).toHaveLength(5);
      expect(warnings).toEqual([expect.stringContaining("a.zone, lines 2, 4, 5")]);
    });
  });

  it.each([
    ["b A 192.0.2.300", /an IPv4 address, got "192\.0\.2\.300"/],
    ["a CNAME example.net.", /no other record at the CNAME a\.example\.org, got line 1 of a\.zone/],
    ["b CNAME example.net", /a trailing dot.*\n.*write the value example\.net\.$/],
    ["b.example.org A 192.0.2.1", /a trailing dot.*\n.*write the name b\.example\.org\.$/],
    ["b.example.net. A 192.0.2.1", /a name in the zone example\.org/],
    ["own A 192.0.2.1", /in addition to hybrid:dns\.zones\[0\]\.records\[0\]/],
    ["b 5 A 192.0.2.1", /TTL: .*30.*got 5/],
    ["b TLSA 3 1 1 abc", /one of the types .*got "TLSA"/],
    ["b CH A 192.0.2.1", /got "CH"/],
    ["b A", /a value after A/],
    ["b TXT v=spf1 -all", /a text in double quotes/],
    ["b TXT v=DMARC1;p=reject", /a text in double quotes, got "v=DMARC1", after which ; begins/],
    ['b TXT ""', /at least 1 character, got ""\n.*write the value <at least 1 character>$/],
    ['b TXT "\\255"', /escapes of UTF-8/],
    ['b TXT "open\nc TXT "d"', /a closing "/],
    ['b TXT ( "c"\nd A 192.0.2.1', /a \) for the \(/],
    ["b A 192.0.2.1 )", /a \( before/],
    ["$INCLUDE other.zone", /expected \$ORIGIN or \$TTL, got "\$INCLUDE"/],
    ["$ORIGIN example.org", /a trailing dot after \$ORIGIN/],
    ["$TTL soon", /a duration after \$TTL/],
  ])("is rejected with file and line for %j", (line, message) => {
    const own = [{ name: "own", type: "A", values: ["192.0.2.9"] }];
    const error = errorOf(() => recordsOf(`a A 192.0.2.1\n\n${line}\n`, own));
    expect(error).toMatch(/1 problem:\n {2}a\.zone, line 3: .*\n {4}fix: in line 3 of a\.zone, /);
    expect(error).toMatch(message);
    expect(error).not.toContain("pulumi config");
  });

  it.each([{ file: "2026", records: null }, { file: 2026 }])("is read with %j", (keys) => {
    writeFileSync(path.join(root, "2026"), "a A 192.0.2.1\n");
    const zones = [{ name: "example.org", ...keys }];
    expect(load({ dns: { ...dns, zones } }).dns.zones[0]?.records).toMatchObject([{ name: "a" }]);
  });

  it("is rejected if it is empty or missing", () => {
    expect(() => recordsOf("; Transfer failed.\n")).toThrow("expected records, got none");
    const zones = [{ name: "example.org", file: "none" }];
    expect(() => load({ dns: { ...dns, zones } })).toThrow(
      'hybrid:dns.zones[0].file: expected a file, got "none", which does not exist',
    );
  });

  const hosts = (count: number, suffix = ""): string =>
    Array.from({ length: count }, (_, index) => `h${index}${suffix} A 192.0.2.1\n`).join("");

  it("of another zone is rejected with its first 20 problems", () => {
    expect(() => recordsOf(hosts(50, ".example.net."))).toThrow(
      /21 problems:.*line 20: .*a\.zone: has 30 more problems/s,
    );
  });

  it("can have 5,000 record sets, but not more than 10,000", () => {
    expect(recordsOf(hosts(5_000))).toHaveLength(5_000);
    expect(() => recordsOf(hosts(10_001))).toThrow(
      'at most 10,000 record sets, got "a.zone" with 10,001',
    );
  });
});
