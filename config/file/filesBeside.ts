import path from "node:path";
import { z } from "zod";
import { bucketPaths } from "../sections/backup";
import { removalFix, zoneFileFix } from "../problems/fix";
import { isValid, parseZoneName } from "../sections/values/dnsNames";
import { parseZoneFile } from "./zoneFile";
import { formatValue, type Problem } from "../problems/problem";
import { readProjectFile } from "./projectFile";
import { wholeNumbers } from "../sections/values/spellings";
import { isRecord, textOrEmpty, valueAt } from "../../base/values";
import { formatCount } from "./yamlLimits";
import { proxiedRecords, withZoneFileLines, type ZoneSource } from "./zoneFileProblems";

/* `{file: …}` in `files` and `templates` of an application, the `file` of a zone, and `caFile`. The engine passes only their names. */

type Entries = Readonly<Record<string, unknown>>;

/** The limit of one text in `files`. */
const maximumTextBytes = 900_000;
const maximumRootBytes = 65_536;
const maximumZoneBytes = 4 * 1_048_576;
/** Each name and type is a resource. */
const maximumZoneRecords = 10_000;

const serversWithRoots = [
  "certificates.acme",
  "login.provider",
  "vault.external",
  "sites.home.proxmox",
  ...bucketPaths,
];

/** The `file` of an entry, in each form that the schema accepts; empty without one. */
function fileOf(entry: unknown): string {
  const written = valueAt(entry, "file");
  return textOrEmpty(wholeNumbers.read(written) ?? written);
}

interface Resolved {
  /** With the texts and records of the files, as if the stack file contained them. */
  readonly sections: Record<string, unknown>;
  /** The files that could be read, by their path below the directory of the stack file. */
  readonly texts: Readonly<Record<string, string>>;
  /** What stops only a deployment. `locate` does not add these. */
  readonly findings: readonly Problem[];
  /** Adds the problems of the files to those of `sections`, and names the lines of zone files. */
  readonly locate: (problems: readonly Problem[]) => readonly Problem[];
}

/**
 * Reads the files that the sections of a stack file name. Invalid parts stay for the schema to report.
 *
 * @param directory of the stack file
 */
export function withFilesBeside(directory: string, written: Entries): Resolved {
  const texts = new Map<string, string>();
  const problems: Problem[] = [];
  const sources: ZoneSource[] = [];

  const read = (at: readonly PropertyKey[], name: string, limit: number): string | undefined => {
    const text = readProjectFile(directory, name, limit);
    if (typeof text === "string") {
      texts.set(path.normalize(name), text);
      return text;
    }
    problems.push({ ...text, path: z.core.toDotPath(at) });
    return undefined;
  };

  const withTexts =
    (key: "files" | "templates") =>
    (app: unknown, index: number): unknown => {
      if (!isRecord(app) || !isRecord(app[key])) return app;
      const files = Object.entries(app[key]).map(([target, content]) => {
        const name = fileOf(content);
        if (name === "" || Object.keys(content ?? {}).length > 1) return [target, content] as const;
        return [
          target,
          read(["apps", index, key, target, "file"], name, maximumTextBytes) ?? "",
        ] as const;
      });
      return { ...app, [key]: Object.fromEntries(files) };
    };

  const withRecords = (zone: unknown, index: number): unknown => {
    const file = fileOf(zone);
    if (!isRecord(zone) || file === "") return zone;
    const { file: _file, records, ...rest } = zone;
    const own = records ?? [];
    const text = read(["dns", "zones", index, "file"], file, maximumZoneBytes);
    const name = parseZoneName(textOrEmpty(zone["name"]));
    if (text === undefined || !isValid(name) || !Array.isArray(own)) return zone;
    const parsed = parseZoneFile(text, name.value);
    if (parsed.records.length > maximumZoneRecords) {
      problems.push({
        path: `dns.zones[${index}].file`,
        message: `expected at most ${formatCount(maximumZoneRecords)} record sets, got ${formatValue(file)} with ${formatCount(parsed.records.length)}`,
        ...zoneFileFix(`remove records from ${file}; a wildcard can replace many`),
      });
      return zone;
    }
    sources.push({ ...parsed, zone: index, file, offset: own.length });
    const added = parsed.records.map(({ lines: _lines, ...record }) => record);
    return { ...rest, records: [...(own as readonly unknown[]), ...added] };
  };

  const withRoots = (server: Entries, keys: readonly string[]): Entries => {
    const name = textOrEmpty(server["caFile"]);
    if (name === "") return server;
    if (server["ca"] === undefined) {
      const ca = read([...keys, "caFile"], name, maximumRootBytes);
      return ca === undefined ? server : { ...server, ca };
    }
    const at = `${keys.join(".")}.ca`;
    problems.push({ path: at, message: "expected ca or caFile, got both", ...removalFix(at) });
    return server;
  };

  /** @param keys lead from `parent` to a server */
  const withRootsAt = (parent: Entries, keys: readonly string[], depth = 0): Entries => {
    const key = keys[depth];
    if (key === undefined) return withRoots(parent, keys);
    const below = parent[key];
    return isRecord(below) ? { ...parent, [key]: withRootsAt(below, keys, depth + 1) } : parent;
  };

  const sections = {
    ...serversWithRoots.reduce((all, server) => withRootsAt(all, server.split(".")), written),
  };
  const { apps, dns } = sections;
  if (Array.isArray(apps))
    sections["apps"] = apps.map(withTexts("files")).map(withTexts("templates"));
  if (isRecord(dns) && Array.isArray(dns["zones"])) {
    sections["dns"] = { ...dns, zones: dns["zones"].map(withRecords) };
  }
  return {
    sections,
    texts: Object.fromEntries(texts),
    findings: sources.flatMap(proxiedRecords),
    locate: (found) => [...problems, ...withZoneFileLines(found, sources)],
  };
}
