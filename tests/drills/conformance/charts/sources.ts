import { globSync, mkdirSync, readdirSync, readFileSync, statSync } from "node:fs";
import { homedir } from "node:os";
import path from "node:path";
import { parse, parseAllDocuments } from "yaml";
import { type InstalledChart, chartNameOf } from "../../../../catalog";
import { type Json, textAt } from "../../../../base/json";
import { messageOf } from "../../../../base/messageOf";
import { outputOf } from "../../../../base/processes";
import type { ApiObject } from "../../../../lab/kubernetes/apiObject";
import { helm } from "./helm";

const downloadSeconds = 30;

/** An unpacked chart. */
export interface ChartSource {
  readonly directory: string;
  readonly version: string;
}

/** The files below `CHARTS` that can be a chart or a definition, the least nested first. */
export interface ChartFolder {
  readonly directory: string;
  readonly files: readonly string[];
}

const isDirectory = (file: string): boolean =>
  statSync(file, { throwIfNoEntry: false })?.isDirectory() === true;

/** @throws Error if it is no directory */
export function chartFolder(name: string): ChartFolder {
  // The shell does not always expand `~` in an argument of make.
  const directory = path.resolve(name.replace(/^~(?=\/|$)/, () => homedir()));
  if (!isDirectory(directory)) {
    throw new Error(`CHARTS: no directory, got '${name}'. Fix: name the folder with the charts`);
  }
  const depth = (file: string): number => file.split(path.sep).length;
  // A pattern does not follow links, but the entries of the folder can be links to checkouts.
  const files = readdirSync(directory)
    .map((entry) => path.join(directory, entry))
    .flatMap((cwd) =>
      isDirectory(cwd)
        ? globSync("**/*.{yaml,tgz}", { cwd }).map((file) => path.join(cwd, file))
        : [cwd],
    )
    .toSorted((a, b) => depth(a) - depth(b) || a.localeCompare(b));
  return { directory, files };
}

/** Helm reads YAML 1.1, and takes the last of two equal keys. */
const yamlOptions = { version: "1.1", uniqueKeys: false, maxAliasCount: -1 } as const;

export const objectsIn = (text: string): readonly ApiObject[] =>
  parseAllDocuments(text, { ...yamlOptions, customTags: withoutTimestamps })
    .map((document) => document.toJS(yamlOptions) as ApiObject | null)
    .filter((object) => object !== null);

function withoutTimestamps<Tag>(tags: Tag[]): Tag[] {
  return tags.filter((tag) => (tag as { tag?: string }).tag !== "tag:yaml.org,2002:timestamp");
}

function sourceAt(directory: string): ChartSource & { readonly name: string } {
  const text = readFileSync(path.join(directory, "Chart.yaml"), "utf8");
  // Repositories also contain templates of this file.
  const metadata = parse(text, { schema: "failsafe", logLevel: "silent" }) as Json;
  return { directory, name: textAt(metadata, "name"), version: textAt(metadata, "version") };
}

export const isPinned = (chart: InstalledChart, { version }: ChartSource): boolean =>
  version.replace(/^v/, "") === chart.version.replace(/^v/, "");

export interface Fetching {
  /** Without it, everything is downloaded. With it, nothing is. */
  readonly folder: ChartFolder | undefined;
  /** For downloads and unpacked archives. */
  readonly directory: string;
  readonly signal: AbortSignal;
}

function pullArguments({ chart, version, repository }: InstalledChart): readonly string[] {
  return ["pull", chart, "--version", version, ...(repository ? ["--repo", repository] : [])];
}

async function fromFolder(
  chart: InstalledChart,
  folder: ChartFolder,
  { directory, signal }: Fetching,
): Promise<ChartSource> {
  let other: ChartSource | undefined;
  for (const [index, file] of folder.files.entries()) {
    let place = path.dirname(file);
    if (file.endsWith(".tgz") && chartNameOf(file) === chart.name) {
      place = path.join(directory, `${chart.name}-${index}`);
      mkdirSync(place, { recursive: true });
      await outputOf("tar", ["-xzf", file, "-C", place, "--strip-components=1"], { signal }).catch(
        (error: unknown) => {
          throw new Error(`${file}: cannot be unpacked. Fix: download it again`, { cause: error });
        },
      );
    } else if (path.basename(file) !== "Chart.yaml") continue;
    const source = sourceAt(place);
    if (source.name !== chart.name) continue;
    if (isPinned(chart, source)) return source;
    other ??= source;
  }
  if (other !== undefined) return other;
  const fix = `in that folder, run: helm ${pullArguments(chart).join(" ")}`;
  throw new Error(`not in ${folder.directory}. Fix: ${fix}`);
}

/**
 * Gets a chart. A folder can have another version than the pinned one.
 *
 * @throws Error with the reason and the fix
 */
export async function getChart(chart: InstalledChart, fetching: Fetching): Promise<ChartSource> {
  const { folder, directory, signal } = fetching;
  if (path.isAbsolute(chart.chart)) return sourceAt(chart.chart);
  if (folder !== undefined) return fromFolder(chart, folder, fetching);
  const target = path.join(directory, `${chart.name}-download`);
  mkdirSync(target, { recursive: true });
  // Helm prefers a directory that has the name of the chart.
  const options = { cwd: target, signal, timeoutSeconds: downloadSeconds };
  try {
    await helm([...pullArguments(chart), "--untar"], options);
  } catch (error) {
    const fix = `check the connection to ${chart.repository ?? chart.chart}, or use CHARTS=<folder>`;
    throw new Error(`cannot be downloaded: ${messageOf(error)}. Fix: ${fix}`, { cause: error });
  }
  return sourceAt(path.join(target, chart.name));
}

/**
 * Gets the CRDs of a URL, or of the file with the same name in the folder.
 *
 * @throws Error with the reason and the fix
 */
export async function getDefinitions(
  url: string,
  { folder, signal }: Fetching,
): Promise<readonly ApiObject[]> {
  if (folder !== undefined) {
    const name = path.basename(url);
    const file = folder.files.find((one) => path.basename(one) === name);
    if (file !== undefined) return objectsIn(readFileSync(file, "utf8"));
    throw new Error(
      `${name}: not in ${folder.directory}. Fix: in that folder, run: curl -fO ${url}`,
    );
  }
  try {
    const timeout = AbortSignal.timeout(downloadSeconds * 1_000);
    const response = await fetch(url, { signal: AbortSignal.any([signal, timeout]) });
    if (!response.ok) throw new Error(`HTTP status ${response.status}`);
    return objectsIn(await response.text());
  } catch (error) {
    const reason = messageOf((error as Error).cause ?? error);
    throw new Error(`${url}: ${reason}. Fix: check the connection, or use CHARTS=<folder>`, {
      cause: error,
    });
  }
}
