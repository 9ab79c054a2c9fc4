import { readdirSync, readFileSync, statSync } from "node:fs";
import path from "node:path";
import { gunzipSync } from "node:zlib";

/* The function `lookup` of a template reads the cluster. Without one, Helm answers that no object exists. */

interface ChartFile {
  readonly name: string;
  readonly read: () => Buffer;
}

const blockBytes = 512;
/** Helm accepts no larger chart. */
const maxOutputLength = 100 * 2 ** 20;

/** The entries of a tar archive. A header has the name at 0, the size at 124, and the folder of a long name at 345. */
function* archivedFiles(archive: Buffer): Generator<ChartFile> {
  const tar = gunzipSync(archive, { maxOutputLength });
  for (let header = 0; header + blockBytes <= tar.length;) {
    const field = (start: number, length: number): string =>
      tar.toString("utf8", header + start, header + start + length).split("\0")[0] ?? "";
    const start = header + blockBytes;
    const size = Math.max(0, Number.parseInt(field(124, 12), 8) || 0);
    const name = path.posix.join(field(345, 155), field(0, 100));
    yield { name, read: () => tar.subarray(start, start + size) };
    header = start + Math.ceil(size / blockBytes) * blockBytes;
  }
}

function* withSubcharts(files: Iterable<ChartFile>): Generator<ChartFile> {
  for (const file of files) {
    const isSubchart = /(^|\/)charts\/[^/]+\.tgz$/.test(file.name);
    yield* isSubchart ? withSubcharts(archivedFiles(file.read())) : [file];
  }
}

function filesOf(chart: string): Iterable<ChartFile> {
  if (!statSync(chart).isDirectory()) return archivedFiles(readFileSync(chart));
  return readdirSync(chart, { recursive: true, encoding: "utf8" })
    .filter((name) => statSync(path.join(chart, name), { throwIfNoEntry: false })?.isFile())
    .map((name) => ({ name, read: () => readFileSync(path.join(chart, name)) }));
}

/** The kinds that a template looks up; "" for one that is no literal. */
function kindsLookedUp(template: string): readonly string[] {
  const code = template.replaceAll(/\{\{-?\s*\/\*[^]*?\*\/\s*-?\}\}/g, "");
  const actions = code.match(/\{\{[^]*?\}\}/g) ?? [];
  const call = /(?<![\w.$"-])lookup\s+(?=["$.(])(?:"[^"]*"\s+"(\w+)")?/g;
  return actions.flatMap((action) => [...action.matchAll(call)].map(([, kind = ""]) => kind));
}

export interface Lookup {
  /** The template, such as `templates/claim.yaml`. */
  readonly file: string;
  /** It reads only Secrets, and declares no other object. Many charts keep a generated password in that way. */
  readonly isForPassword: boolean;
}

/** @param chart the path of its folder or archive */
export function lookupsIn(chart: string): readonly Lookup[] {
  const templates = [...withSubcharts(filesOf(chart))].filter(
    ({ name }) => /(^|\/)templates\//.test(name) && !name.endsWith("NOTES.txt"),
  );
  return templates.flatMap(({ name, read }) => {
    const template = read().toString();
    const kinds = template.includes("lookup") ? kindsLookedUp(template) : [];
    if (kinds.length === 0) return [];
    const declared = [...template.matchAll(/^kind: *"?(\S*?)"?\s*$/gm)].map(([, kind]) => kind);
    const isForPassword = [...kinds, ...declared].every((kind) => kind === "Secret");
    return { file: name, isForPassword };
  });
}
