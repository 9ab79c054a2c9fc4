import fc from "../../support/properties";
import {
  isValid,
  isWithin,
  parseName,
  parseRecordName,
  parseZoneName,
} from "../../../config/sections/values/dnsNames";

const zone = "example.org";
const value = (read: ReturnType<typeof parseName>): string | undefined =>
  isValid(read) ? read.value : undefined;

const label = fc.stringMatching(/^[a-z0-9_]([a-z0-9_-]{0,10}[a-z0-9_])?$/);
const name = fc.array(label, { minLength: 1, maxLength: 4 }).map((labels) => labels.join("."));

describe("parseName", () => {
  it.each([
    ["@", "example.org"],
    ["www", "www.example.org"],
    ["WWW.Sub", "www.sub.example.org"],
    ["_dmarc", "_dmarc.example.org"],
    ["www.example.org.", "www.example.org"],
    ["mail.example.net.", "mail.example.net"],
    ["bücher", "xn--bcher-kva.example.org"],
    ["BÜCHER", "xn--bcher-kva.example.org"],
    ["xn--bcher-kva", "xn--bcher-kva.example.org"],
    ["1", "1.example.org"],
    ["192.0.2.1", "192.0.2.1.example.org"],
  ])("parses '%s' as %s", (text, expected) => {
    expect(parseName(text, zone)).toEqual({ value: expected });
  });

  it.each([
    ["www.example.org", /a trailing dot, because 'www.example.org' means/],
    ["example.org", /a trailing dot/],
    ["a..b", /labels of 1 to 63/],
    ["", /labels of 1 to 63/],
    [".", /labels of 1 to 63/],
    ["-a", /labels of 1 to 63/],
    ["a b", /labels of 1 to 63/],
    ["a\\.b", /labels of 1 to 63/],
    ["a。b", /labels of 1 to 63/],
    ["１", /labels of 1 to 63/],
    ["a".repeat(64), /labels of 1 to 63/],
    ["*", /labels of 1 to 63/],
    [Array(64).fill("abc").join("."), /at most 253/],
  ])("rejects '%s'", (text, expected) => {
    const read = parseName(text, zone);
    expect("expected" in read && read.expected).toMatch(expected);
  });

  it("returns the same name for relative and absolute notation", async () => {
    await fc.assert(
      fc.property(
        name.filter((text) => !isWithin(text, zone)),
        (text) => {
          expect(value(parseName(`${text}.${zone}.`, zone))).toBe(value(parseName(text, zone)));
        },
      ),
    );
  });

  it("returns a valid name that it parses to itself", async () => {
    await fc.assert(
      fc.property(fc.string({ unit: "grapheme", maxLength: 300 }), (text) => {
        const read = value(parseName(text, zone));
        fc.pre(read !== undefined);
        expect(read.length).toBeLessThanOrEqual(253);
        expect(read).toMatch(
          /^[a-z0-9_]([a-z0-9_-]*[a-z0-9_])?(\.[a-z0-9_]([a-z0-9_-]*[a-z0-9_])?)*$/,
        );
        expect(value(parseName(`${read}.`, zone))).toBe(read);
      }),
    );
  });
});

describe("parseRecordName", () => {
  it.each([
    ["*", "*.example.org"],
    ["*.sub", "*.sub.example.org"],
    ["*.example.org.", "*.example.org"],
  ])("accepts the wildcard '%s'", (text, expected) => {
    expect(parseRecordName(text, zone)).toEqual({ value: expected });
  });

  it.each(["a.*", "*a", "*.*", "**"])("rejects an asterisk elsewhere: '%s'", (text) => {
    expect(parseRecordName(text, zone)).toHaveProperty("expected");
  });

  it("includes the asterisk in the maximum length", () => {
    const labels = `${"a".repeat(63)}.${"b".repeat(63)}.${"c".repeat(63)}`;
    const longest = `${labels}.${"d".repeat(253 - 191 - 2 - zone.length)}.${zone}.`;
    expect(parseRecordName(longest, zone)).toHaveProperty("value");
    expect(parseRecordName(`*.${longest}`, zone)).toHaveProperty("expected");
  });
});

describe("parseZoneName", () => {
  it.each([
    ["example.org", "example.org"],
    ["Example.org.", "example.org"],
    ["bücher.example", "xn--bcher-kva.example"],
  ])("parses '%s' as %s", (text, expected) => {
    expect(parseZoneName(text)).toEqual({ value: expected });
  });

  it.each(["org", "", ".", "*.example.org", "a..org"])("rejects '%s'", (text) => {
    expect(parseZoneName(text)).toHaveProperty("expected");
  });
});
