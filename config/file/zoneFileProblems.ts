import { type Remedy, remedyText, textFix, zoneFileFix } from "../problems/fix";
import { quoteText } from "../sections/values/recordValues";
import type { ZoneFileProblem } from "./zoneEntries";
import type { FileRecord } from "./zoneFile";
import type { Problem } from "../problems/problem";
import { withReferences } from "../problems/references";

/** The records of a zone file, and their place in the settings. */
export interface ZoneSource {
  /** Index in `dns.zones`. */
  readonly zone: number;
  readonly file: string;
  /** Number of the records in the stack file, which come first. */
  readonly offset: number;
  readonly records: readonly FileRecord[];
  /** Those of the syntax. */
  readonly problems: readonly ZoneFileProblem[];
  readonly namingLines?: readonly number[];
  readonly proxiedLines?: readonly number[];
}

/** The file of another zone has a problem in each line. */
const maximumProblems = 20;

const recordPath = String.raw`dns\.zones\[(\d+)\]\.records\[(\d+)\](?:\.(\w+)(?:\[(\d+)\])?)?`;
const ownPath = new RegExp(`^${recordPath}`);
const mentionedPath = new RegExp(`hybrid:${recordPath}`, "g");

interface Origin {
  readonly source: ZoneSource;
  readonly record: FileRecord;
  readonly line: number;
  readonly key: string | undefined;
  /** Whether the path names a value that the record does not have yet. */
  readonly isNew: boolean;
}

function originOf(path: string, sources: readonly ZoneSource[]): Origin | undefined {
  const [, zone, index, key, value = "0"] = ownPath.exec(path) ?? [];
  const source = sources.find((zoneFile) => zoneFile.zone === Number(zone));
  const record = source?.records[Number(index) - source.offset];
  if (source === undefined || record === undefined) return undefined;
  const line = record.lines[Number(value)];
  return { source, record, key, line: line ?? record.lines[0] ?? 1, isNew: line === undefined };
}

/** A fix for the stack file as an edit of the zone file. */
function editOf(remedy: Remedy, { source, record, line, key, isNew }: Origin): string {
  if (key === "ttlSeconds") return "write a TTL within these limits";
  const lines = key === undefined ? record.lines : [line];
  const heir = lines.some((recordLine) => source.namingLines?.includes(recordLine))
    ? "; first copy its name to the indented records below it"
    : "";
  if (remedy.kind === "edit") return remedy.edit + heir;
  const [change] = remedy.kind === "changes" ? remedy.changes : [];
  if (change === undefined) return remedyText(remedy);
  if (change.value === undefined) {
    return `remove the record${lines.length > 1 ? `s of the lines ${lines.join(", ")}` : ""}${heir}`;
  }
  const text = String(change.value);
  const value =
    record.type === "TXT" && key === "values" && !change.isPlaceholder ? quoteText(text) : text;
  if (isNew) return `add a ${record.type} record with the value ${value}`;
  return `write the ${key === "name" ? "name" : "value"} ${value}`;
}

function problemsOf({ zone, file }: ZoneSource, found: readonly ZoneFileProblem[]): Problem[] {
  const path = `dns.zones[${zone}].file`;
  const errors = found.filter(({ isWarning }) => !isWarning);
  const shown = (some: readonly ZoneFileProblem[]): Problem[] =>
    some
      .toSorted((left, right) => left.line - right.line)
      .slice(0, maximumProblems)
      .map(({ line, message, fix, isWarning }) => ({
        path,
        label: `${file}, line ${line}`,
        message,
        ...zoneFileFix(`in line ${line} of ${file}, ${fix}`),
        ...(isWarning && { isWarning }),
      }));
  const rest = {
    path,
    label: file,
    message: `has ${errors.length - maximumProblems} more problems`,
    ...textFix("correct those above, then run the command again"),
  };
  return [
    ...shown(found.filter(({ isWarning }) => isWarning)),
    ...shown(errors),
    ...(errors.length > maximumProblems ? [rest] : []),
  ];
}

/** An export of Cloudflare has the address that its proxy hides, and says so only in a comment. */
export function proxiedRecords({ zone, file, proxiedLines = [] }: ZoneSource): readonly Problem[] {
  if (proxiedLines.length === 0) return [];
  const more = proxiedLines.length - maximumProblems;
  const lines = proxiedLines.slice(0, maximumProblems).join(", ");
  return [
    {
      path: `dns.zones[${zone}].file`,
      label: `${file}, line${proxiedLines.length > 1 ? "s" : ""} ${lines}${more > 0 ? ` and ${more} more` : ""}`,
      message:
        "expected records without Cloudflare's proxy, got cf-proxied:true; the cluster would publish the address behind the proxy, without Cloudflare's certificate and access rules",
      ...zoneFileFix(
        `in ${file}, remove the tag cf-proxied:true from each record whose address may be public, and remove the other records with that tag`,
      ),
      finding: { name: "proxied-addresses-stay-hidden" },
    },
  ];
}

/** Gives each problem of a record from a zone file its file and line, and adds those of the syntax. */
export function withZoneFileLines(
  problems: readonly Problem[],
  sources: readonly ZoneSource[],
): readonly Problem[] {
  const withLines = (text: string): string =>
    withReferences(text, mentionedPath, (path) => {
      const origin = originOf(path.replace("hybrid:", ""), sources);
      return origin === undefined ? path : `line ${origin.line} of ${origin.source.file}`;
    });
  const inFiles = new Map(sources.map((source) => [source, [...source.problems]]));
  const others: Problem[] = [];
  for (const problem of problems) {
    const origin = originOf(problem.path, sources);
    const message = withLines(problem.message);
    if (origin === undefined) {
      others.push({ ...problem, message });
      continue;
    }
    inFiles.get(origin.source)?.push({
      line: origin.line,
      message: origin.key === "ttlSeconds" ? `TTL: ${message}` : message,
      fix: withLines(editOf(problem.remedy, origin)),
      ...(problem.isWarning && { isWarning: true }),
    });
  }
  return [...others, ...[...inFiles].flatMap(([source, found]) => problemsOf(source, found))];
}
