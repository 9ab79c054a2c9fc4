import ipaddr from "ipaddr.js";
import { nearest } from "../../../base/nearest";
import type { Settings } from "../settings";
import { isValid, type Parsed, parseName, resemblesIpv4 } from "./dnsNames";

export type RecordType = Settings["dns"]["zones"][number]["records"][number]["type"];

export interface RecordValue {
  /** The value in the format of PowerDNS. powerdns-operator compares it as text. */
  readonly content: string;
  /** The host name in the value, without a trailing dot. */
  readonly target?: string;
  /** The value with a trailing dot, if the target has several labels and may be meant as an absolute name. */
  readonly absolute?: string;
}

type Parser = (text: string, zone: string) => Parsed<RecordValue>;

/** DNS limits each string of a TXT record to 255 octets. */
const maximumStringLength = 255;
/** Size of the column in the PowerDNS database. */
const maximumContentLength = 64_000;
/** Tags of CAA records. */
const caaTags = [
  "issue",
  "issuewild",
  "issuemail",
  "issuevmc",
  "iodef",
  "contactemail",
  "contactphone",
];

/** Removes line ends, spaces and quotes around a value. */
const trimQuotes = (text: string): string => text.trim().replace(/^(["'])(.*)\1$/s, "$2");

const parseNumber = (text: string | undefined, maximum: number): string | undefined =>
  text !== undefined && /^\d{1,5}$/.test(text) && Number(text) <= maximum
    ? String(Number(text))
    : undefined;

/** Parses the host name at the end of a value. `prefix` has the fields before it. */
function parseTarget(text: string, zone: string, prefix = ""): Parsed<RecordValue> {
  const host = trimQuotes(text);
  const address = host.replace(/\.$/, "");
  if (resemblesIpv4(address) || ipaddr.IPv6.isValid(address)) {
    return {
      expected: "a host name instead of an IP address",
      ...(prefix !== "" && { suggestion: `${prefix}<host name with a trailing dot>` }),
    };
  }
  const name = parseName(host, zone);
  if (!isValid(name)) {
    const { expected, suggestion } = name;
    return { expected, ...(suggestion !== undefined && { suggestion: prefix + suggestion }) };
  }
  const isAmbiguous = host.includes(".") && !host.endsWith(".");
  return {
    value: {
      content: `${prefix}${name.value}.`,
      target: name.value,
      ...(isAmbiguous && { absolute: `${prefix}${host}.` }),
    },
  };
}

const parseHost: Parser = (text, zone) => parseTarget(text, zone);

const parseA: Parser = (text) =>
  ipaddr.IPv4.isValidFourPartDecimal(text)
    ? { value: { content: ipaddr.IPv4.parse(text).toString() } }
    : { expected: "an IPv4 address" };

const parseAaaa: Parser = (text) =>
  ipaddr.IPv6.isValid(text) && !text.includes("%")
    ? { value: { content: ipaddr.IPv6.parse(text).toRFC5952String() } }
    : { expected: "an IPv6 address" };

const parseMx: Parser = (text, zone) => {
  const [preferenceText, host, ...rest] = text.split(/\s+/);
  const preference = parseNumber(preferenceText, 65_535);
  if (preference === undefined || host === undefined || rest.length > 0) {
    return { expected: "a preference and a host name such as '10 mail.example.org.'" };
  }
  // RFC 7505: the domain accepts no mail.
  if (host === ".") return { value: { content: `${preference} .` } };
  return parseTarget(host, zone, `${preference} `);
};

const parseSrv: Parser = (text, zone) => {
  const [priorityText, weightText, portText, host, ...rest] = text.split(/\s+/);
  const numbers = [priorityText, weightText, portText].map((part) => parseNumber(part, 65_535));
  if (numbers.includes(undefined) || host === undefined || rest.length > 0) {
    return {
      expected: "priority, weight, port and a host name such as '0 5 5060 sip.example.org.'",
    };
  }
  const prefix = `${numbers.join(" ")} `;
  // RFC 2782: the domain does not offer the service.
  if (host === ".") return { value: { content: `${prefix}.` } };
  return parseTarget(host, zone, prefix);
};

const parseCaa: Parser = (text) => {
  const [, flags, tagText = "", doubleQuoted, singleQuoted, unquoted] =
    /^(\d+)\s+([A-Za-z0-9]{1,15})\s+(?:"([^"\\]*)"|'([^'"\\]*)'|([^"'\s\\]+))$/.exec(text) ?? [];
  const value = doubleQuoted ?? singleQuoted ?? unquoted;
  const tag = tagText.toLowerCase();
  const isValidFlag = flags === "0" || flags === "128";
  if (!isValidFlag || value === undefined || !/^[\x20-\x7e]*$/.test(value)) {
    return { expected: "flags, tag and value such as '0 issue \"letsencrypt.org\"'" };
  }
  const meant = caaTags.includes(tag) ? undefined : nearest(tag, caaTags);
  if (meant !== undefined) {
    return { expected: `the CAA tag '${meant}'`, suggestion: `${flags} ${meant} "${value}"` };
  }
  return { value: { content: `${flags} ${tag} "${value}"` } };
};

const escapeOctets = (octets: Uint8Array): string =>
  [...octets]
    .map((octet) => {
      if (octet < 0x20 || octet > 0x7e) return `\\${String(octet).padStart(3, "0")}`;
      const character = String.fromCharCode(octet);
      return character === '"' || character === "\\" ? `\\${character}` : character;
    })
    .join("");

/** Formats a text as the quoted strings of a TXT record. */
export function quoteText(text: string): string {
  const octets = new TextEncoder().encode(text);
  const strings: string[] = [];
  for (let start = 0; start < octets.length; start += maximumStringLength) {
    strings.push(`"${escapeOctets(octets.subarray(start, start + maximumStringLength))}"`);
  }
  return strings.join(" ");
}

const parseTxt: Parser = (input) => {
  // A YAML block scalar ends with a line break.
  const text = input.replace(/[\r\n]+$/, "");
  const straight = text
    .trim()
    .replace(/^[“„](.*)[”“]$/s, '"$1"')
    .replace(/^\(\s*(".*")\s*\)$/s, "$1");
  const [, , quoted] = /^(["'])(.*)\1$/s.exec(straight) ?? [];
  if (quoted !== undefined) {
    const suggestion = quoted.replaceAll(/"\s+"/g, "").replaceAll('\\"', '"');
    return { expected: "the text without quotes, which are added automatically", suggestion };
  }
  if (/[\r\n]/.test(text)) return { expected: "a text in one line" };
  // SPF, DKIM and DMARC have neither quotes nor backslashes. They are left over from a zone file.
  const unescaped = text.replaceAll(/"\s+"|"|\\(?=;)/g, "");
  if (unescaped !== text && /^"?v=(spf|DKIM|DMARC)1/i.test(text)) {
    return { expected: "the text without quotes and backslashes", suggestion: unescaped };
  }
  // Values for machines, such as SPF, get such characters when they are copied from a web page.
  const visible = text.replaceAll(/[\u00a0\u202f]/g, " ").replaceAll(/\p{Cf}/gu, "");
  if (visible !== text && /^\s*[\w-]+=/.test(visible)) {
    return { expected: "a text without invisible characters", suggestion: visible.trim() };
  }
  const content = quoteText(text);
  return content.length > maximumContentLength
    ? { expected: `a text of at most ${maximumContentLength} characters with its quotes` }
    : { value: { content } };
};

const parsers: Readonly<Record<RecordType, Parser>> = {
  A: parseA,
  AAAA: parseAaaa,
  CAA: parseCaa,
  CNAME: parseHost,
  MX: parseMx,
  NS: parseHost,
  SRV: parseSrv,
  TXT: parseTxt,
};

/** Parses a value of a record in a zone. */
export function parseRecordValue(
  type: RecordType,
  text: string,
  zone: string,
): Parsed<RecordValue> {
  return parsers[type](type === "TXT" ? text : trimQuotes(text), zone);
}
