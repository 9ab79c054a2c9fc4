import { recordTypes } from "../sections/dns";
import { formatValue } from "../problems/problem";
import { isValid, parseRecordName } from "../sections/values/dnsNames";
import { parseRecordValue, type RecordType } from "../sections/values/recordValues";
import {
  type Entry,
  type Field,
  unescapeText,
  zoneEntries,
  type ZoneFileProblem,
} from "./zoneEntries";

/** All values of one name and type, as `records` in the stack file has them, and the line of each. */
export interface FileRecord {
  readonly name: string;
  readonly type: RecordType;
  ttlSeconds: number;
  readonly values: string[];
  readonly lines: number[];
}

interface ZoneFile {
  readonly records: readonly FileRecord[];
  readonly problems: readonly ZoneFileProblem[];
  /** The lines whose name the next record inherits. */
  readonly namingLines?: readonly number[];
  /** The lines of the records that Cloudflare answers with the address of its proxy. */
  readonly proxiedLines?: readonly number[];
}

/** The default of `ttlSeconds`, and what Cloudflare means by the TTL 1 in its exports. */
const defaultTtlSeconds = 300;

/** Records that PowerDNS creates when it signs a zone. */
const signingTypes = ["RRSIG", "NSEC", "NSEC3", "NSEC3PARAM", "DNSKEY", "CDS", "CDNSKEY"];

const secondsPerUnit: Readonly<Record<string, number>> = {
  s: 1,
  m: 60,
  h: 3_600,
  d: 86_400,
  w: 604_800,
};

/** Parses `3600` or `1h30m`. */
function parseTtl(text = ""): number | undefined {
  if (!/^(\d+|(\d+[smhdw])+)$/i.test(text)) return undefined;
  return [...text.toLowerCase().matchAll(/(\d+)(\D?)/g)].reduce(
    (sum, [, count, unit = ""]) => sum + Number(count) * (secondsPerUnit[unit] ?? 1),
    0,
  );
}

const isRecordType = (type: string): type is RecordType =>
  recordTypes.some((known) => known === type);

/** Reads the entries of one zone file in their order. */
class ZoneReader {
  public readonly records = new Map<string, FileRecord>();
  public readonly problems: ZoneFileProblem[] = [];
  readonly #values = new Set<string>();
  readonly #zone: string;
  /** In lower case, with a trailing dot. */
  #origin: string;
  #name: string | undefined;
  #defaultTtl: number | undefined;
  #lastTtl: number | undefined;
  #line = 1;

  public constructor(zone: string) {
    this.#zone = zone;
    this.#origin = `${zone}.`;
  }

  public read({ line, isIndented, fields }: Entry): void {
    this.#line = line;
    const [first, ...rest] = fields;
    if (first === undefined) return;
    if (first.text.startsWith("$")) {
      this.#directive(first.text, rest);
      return;
    }
    if (!isIndented) this.#name = this.#resolve(first.text);
    if (this.#name === undefined) {
      const message = "expected the name of the first record at the start of the line, got a space";
      this.#reject(message, "remove the indentation, or write @ before it");
    } else {
      this.#record(this.#name, isIndented ? fields : rest);
    }
  }

  #reject(message: string, fix: string): void {
    this.problems.push({ line: this.#line, message, fix });
  }

  /** Reports each warning for its first line only. */
  #warn(message: string, fix: string): void {
    if (this.problems.some((problem) => problem.message === message)) return;
    this.problems.push({ line: this.#line, message, fix, isWarning: true });
  }

  /** A name as the stack file writes it. One relative to the zone stays so, for the checks of missing dots. */
  #resolve(written: string): string {
    // Route 53 writes the wildcard in octal.
    const wildcard = written.replace(/^\\052(?=\.|$)/, "*");
    const name = wildcard.includes("\\.") ? wildcard : (unescapeText(wildcard) ?? wildcard);
    if (name.endsWith(".") || this.#origin === `${this.#zone}.`) return name;
    if (name === "@") return this.#origin;
    return this.#origin === "." ? `${name}.` : `${name}.${this.#origin}`;
  }

  #directive(name: string, fields: readonly Field[]): void {
    const value = fields.map(({ text }) => text).join(" ");
    if (name.toUpperCase() === "$TTL") {
      this.#defaultTtl = parseTtl(value);
      if (this.#defaultTtl !== undefined) return;
      this.#reject(`expected a duration after $TTL, got ${formatValue(value)}`, "write $TTL 3600");
    } else if (name.toUpperCase() === "$ORIGIN") {
      const origin = value.toLowerCase();
      const isBelowRoot = origin.endsWith(".") || this.#origin === ".";
      if (fields.length !== 1 || (!isBelowRoot && `.${origin}`.endsWith(`.${this.#zone}`))) {
        const message = `expected a name with a trailing dot after $ORIGIN, got ${formatValue(value)}`;
        this.#reject(message, `write $ORIGIN ${fields.length === 1 ? origin : this.#zone}.`);
      } else if (origin !== "@") {
        this.#origin = isBelowRoot ? origin.replace(/\.?$/, ".") : `${origin}.${this.#origin}`;
      }
    } else {
      const message = `expected $ORIGIN or $TTL, got ${formatValue(name)}`;
      this.#reject(message, "replace it by the records themselves");
    }
  }

  /** @param fields after the name: TTL and class in any order, then type and data */
  #record(name: string, fields: readonly Field[]): void {
    let ttl: number | undefined;
    let index = 0;
    for (const { text } of fields.slice(0, 2)) {
      if (ttl === undefined && parseTtl(text) !== undefined) ttl = parseTtl(text);
      else if (text.toUpperCase() !== "IN") break;
      index++;
    }
    const written = fields[index]?.text;
    const type = written?.toUpperCase() ?? "";
    const data = fields.slice(index + 1);
    // Without any TTL, BIND uses the last number of the SOA record.
    this.#lastTtl = ttl ?? this.#lastTtl ?? (type === "SOA" ? parseTtl(data[6]?.text) : undefined);
    const parsed = parseRecordName(name, this.#zone);
    const fullName = isValid(parsed) ? parsed.value : name;
    // The program creates these from `nameServers` and `contact`.
    if (type === "SOA" || (type === "NS" && fullName === this.#zone)) return;
    if (signingTypes.includes(type)) {
      this.#warn(
        "got DNSSEC keys or signatures, which are ignored; 'dnssec: true' signs the zone with new keys",
        "remove this record, and all others of DNSSEC",
      );
    } else if (!isRecordType(type)) {
      this.#reject(
        `expected one of the types ${recordTypes.join(", ")}, got ${formatValue(written)}`,
        "write <name> [TTL] [IN] <type> <value>, or remove the record; kubectl can create other types (docs/applications/host-names.md#dns-and-certificates)",
      );
    } else if (data.length === 0) {
      this.#reject(`expected a value after ${type}, got none`, "add the value");
    } else {
      const value = type === "TXT" ? this.#text(data) : this.#value(type, data);
      const seconds = this.#served(ttl ?? this.#defaultTtl ?? this.#lastTtl ?? defaultTtlSeconds);
      if (value !== undefined) this.#add(`${fullName} ${type}`, { name, type }, seconds, value);
    }
  }

  #served(ttl: number): number {
    if (ttl !== 1) return ttl;
    this.#warn(
      `got the TTL 1, which means "automatic" at Cloudflare; all such records get ${defaultTtlSeconds}`,
      `write ${defaultTtlSeconds}, also in the other records`,
    );
    return defaultTtlSeconds;
  }

  #value(type: RecordType, data: readonly Field[]): string {
    const words = data.map(({ text, isQuoted }) =>
      isQuoted ? `"${unescapeText(text) ?? text}"` : text,
    );
    const endsWithHost = ["CNAME", "MX", "NS", "SRV"].includes(type);
    return (endsWithHost ? words.with(-1, this.#resolve(words.at(-1) ?? "")) : words).join(" ");
  }

  /** The stack file has one text for the strings of a TXT record. */
  #text(data: readonly Field[]): string | undefined {
    const joined = data.map(({ text }) => text).join("");
    const text = unescapeText(joined);
    if (text === undefined) {
      const message = `expected escapes of UTF-8, got ${formatValue(joined)}`;
      this.#reject(message, "write the characters themselves");
      return undefined;
    }
    const cut = data.find(({ isQuoted, touchesComment }) => !isQuoted && touchesComment);
    if (cut !== undefined) {
      const message = `expected a text in double quotes, got ${formatValue(cut.text)}, after which ; begins a comment`;
      this.#reject(message, "put the whole text in double quotes");
      return undefined;
    }
    if (data.length > 1 && data.some(({ isQuoted }) => !isQuoted)) {
      const words = data.map((field) => field.text).join(" ");
      const message = `expected a text in double quotes, got ${formatValue(words)}, whose spaces DNS would drop`;
      this.#reject(message, "put the whole text in double quotes");
      return undefined;
    }
    // Readers of SPF, DKIM and DMARC join the strings too, and a full string continues in the next.
    const isSplit = data.slice(0, -1).some((field) => field.text.length < 255);
    if (isSplit && !/^(v=(spf|DKIM|DMARC)1|[kp]=)/i.test(text)) {
      const message = `got ${data.length} strings, which are served as the one text ${formatValue(text)}`;
      this.#warn(message, "write one string, or a record for each");
    }
    return text;
  }

  #add(key: string, first: Pick<FileRecord, "name" | "type">, ttl: number, value: string): void {
    const record = this.records.get(key) ?? { ...first, ttlSeconds: ttl, values: [], lines: [] };
    this.records.set(key, record);
    if (ttl !== record.ttlSeconds) {
      const message = `expected one TTL for ${key}, got ${record.ttlSeconds} and ${ttl}; all its values get the lowest`;
      this.#warn(message, `write the same TTL as in line ${record.lines[0]}`);
      record.ttlSeconds = Math.min(ttl, record.ttlSeconds);
    }
    // Equal records are one record (RFC 2181, 5).
    const parsed = parseRecordValue(first.type, value, this.#zone);
    const identity = isValid(parsed) ? `${key} ${parsed.value.content}` : String(this.#line);
    if (this.#values.has(identity)) return;
    this.#values.add(identity);
    record.values.push(value);
    record.lines.push(this.#line);
  }
}

/**
 * Reads a zone file in BIND format. Names and values are checked later, like those of the stack file.
 *
 * @param zone in ASCII, without a trailing dot
 */
export function parseZoneFile(text: string, zone: string): ZoneFile {
  const entries = zoneEntries(text);
  if ("message" in entries) return { records: [], problems: [entries] };
  if (entries.length === 0) {
    // A failed export leaves an empty file, with which a run would delete all records.
    const fix = "add the records, or $TTL 300 for a zone without any";
    return { records: [], problems: [{ line: 1, message: "expected records, got none", fix }] };
  }
  const reader = new ZoneReader(zone);
  for (const entry of entries) reader.read(entry);
  const namingLines = entries
    .filter(({ fields }) => !fields[0]?.text.startsWith("$"))
    .flatMap((entry, index, all) =>
      !entry.isIndented && all[index + 1]?.isIndented ? entry.line : [],
    );
  const proxiedLines = entries
    .filter(({ comments }) => /\bcf-proxied:true\b/i.test(comments))
    .map(({ line }) => line);
  const { records, problems } = reader;
  return { records: [...records.values()], problems, namingLines, proxiedLines };
}
