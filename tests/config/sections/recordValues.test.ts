import fc from "../../support/properties";
import { isValid } from "../../../config/sections/values/dnsNames";
import {
  quoteText,
  parseRecordValue,
  type RecordType,
} from "../../../config/sections/values/recordValues";

const zone = "example.org";
const content = (type: RecordType, text: string): string | undefined => {
  const read = parseRecordValue(type, text, zone);
  return isValid(read) ? read.value.content : undefined;
};

/** Decodes the quoted strings of a TXT record as a resolver does. */
function decodeStrings(quoted: string): Buffer {
  const strings = quoted.match(/"(\\.|[^"\\])*"/gs) ?? [];
  const octets = strings.flatMap((string) =>
    [...string.slice(1, -1).matchAll(/\\(\d{3})|\\(.)|(.)/gs)].map(([, decimal, escaped, plain]) =>
      decimal === undefined ? (escaped ?? plain ?? "").charCodeAt(0) : Number(decimal),
    ),
  );
  return Buffer.from(octets);
}

describe("parseRecordValue", () => {
  it.each<[RecordType, string, string]>([
    ["A", "192.0.2.1", "192.0.2.1"],
    ["AAAA", "2001:DB8:0:0:0:0:0:1", "2001:db8::1"],
    ["AAAA", "::ffff:192.0.2.1", "::ffff:c000:201"],
    ["CNAME", "@", "example.org."],
    ["CNAME", "Other", "other.example.org."],
    ["NS", "ns.example.net.", "ns.example.net."],
    ["MX", "10 mail", "10 mail.example.org."],
    ["MX", " 010   mail.example.net. ", "10 mail.example.net."],
    ["MX", "0 .", "0 ."],
    ["SRV", "0 5 5060 sip.bücher.example.", "0 5 5060 sip.xn--bcher-kva.example."],
    ["SRV", "0 0 0 .", "0 0 0 ."],
    ["CAA", "0 issue letsencrypt.org", '0 issue "letsencrypt.org"'],
    ["CAA", '128 ISSUEWILD ";"', '128 issuewild ";"'],
    ["TXT", "v=spf1 -all", '"v=spf1 -all"'],
    ["TXT", 'say "hi" \\ bye', '"say \\"hi\\" \\\\ bye"'],
    ["TXT", "é", '"\\195\\169"'],
    ["TXT", "a\tb", '"a\\009b"'],
    ["TXT", "v=DKIM1; p=abc\n", '"v=DKIM1; p=abc"'],
    ["A", "192.0.2.1\n", "192.0.2.1"],
    ["CNAME", '"www.example.net."', "www.example.net."],
    ["CNAME", "'www.example.net.'\n", "www.example.net."],
    ["MX", '10 "mail.example.net."', "10 mail.example.net."],
    ["CAA", "0 issue 'letsencrypt.org'", '0 issue "letsencrypt.org"'],
  ])("converts the %s value %j to %j", (type, text, expected) => {
    expect(content(type, text)).toBe(expected);
  });

  it.each<[RecordType, string, RegExp]>([
    ["A", "192.0.2", /an IPv4 address/],
    ["A", "192.0.2.256", /an IPv4 address/],
    ["A", "192.0.2.01", /an IPv4 address/],
    ["A", "::1", /an IPv4 address/],
    ["AAAA", "192.0.2.1", /an IPv6 address/],
    ["AAAA", "fe80::1%eth0", /an IPv6 address/],
    ["CNAME", "www.example.org", /a trailing dot/],
    ["CNAME", "192.0.2.1", /a host name instead of an IP address/],
    ["CNAME", "2001:db8::1", /a host name instead of an IP address/],
    ["NS", "192.0.2.1.", /a host name instead of an IP address/],
    ["CNAME", ".", /labels/],
    ["CNAME", "*", /labels/],
    ["MX", "mail.example.net.", /a preference and a host name/],
    ["MX", "65536 mail", /a preference and a host name/],
    ["MX", "10 mail other", /a preference and a host name/],
    ["MX", "10 mail.example.org", /a trailing dot/],
    ["MX", "10 192.0.2.1", /a host name instead of an IP address/],
    ["SRV", "0 5 5060 192.0.2.1", /a host name instead of an IP address/],
    ["SRV", "0 5 sip", /priority, weight, port/],
    ["SRV", "0 5 65536 sip", /priority, weight, port/],
    ["CAA", "1 issue letsencrypt.org", /flags, tag and value/],
    ["CAA", "0 issue", /flags, tag and value/],
    ["CAA", "0 isue letsencrypt.org", /the CAA tag 'issue'/],
    ["TXT", '"already quoted"', /the text without quotes/],
    ["TXT", "'already quoted'", /the text without quotes/],
    ["TXT", "two\nlines", /a text in one line/],
    ["TXT", "a".repeat(64_000), /at most 64000/],
  ])("rejects the %s value %j", (type, text, expected) => {
    const read = parseRecordValue(type, text, zone);
    expect("expected" in read && read.expected).toMatch(expected);
  });
});

test.each<[RecordType, string, string]>([
  ["TXT", '"v=DKIM1; " "p=abc"', "v=DKIM1; p=abc"],
  ["MX", "10 mail.example.org", "10 mail.example.org."],
  ["CAA", "0 isue letsencrypt.org", '0 issue "letsencrypt.org"'],
])("parseRecordValue suggests a valid value for the %s value %j", (type, text, expected) => {
  expect(parseRecordValue(type, text, zone)).toMatchObject({ suggestion: expected });
  expect(content(type, expected)).toBeDefined();
});

describe("quoteText", () => {
  it("encodes any text without loss", async () => {
    await fc.assert(
      fc.property(fc.string({ unit: "binary", minLength: 1, maxLength: 700 }), (text) => {
        expect(decodeStrings(quoteText(text)).toString("hex")).toBe(
          Buffer.from(text).toString("hex"),
        );
      }),
    );
  });

  it("splits a text into strings of 255 octets", async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 2_000 }), (length) => {
        const strings = quoteText("x".repeat(length)).split(" ");
        expect(strings).toHaveLength(Math.ceil(length / 255));
        expect(strings.slice(0, -1).every((string) => string.length === 257)).toBe(true);
      }),
    );
  });
});
