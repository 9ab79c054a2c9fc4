import { hash, randomUUID } from "node:crypto";
import { copyFileSync, existsSync, mkdirSync, mkdtempSync } from "node:fs";
import { readdirSync, readFileSync, renameSync, rmSync } from "node:fs";
import path from "node:path";
import { gunzipSync } from "node:zlib";
import { isExactVersion } from "../../../catalog/chartVersion";
import { cacheDirectory } from "../cacheDirectory";
import { forbiddenDownload, isLoopback } from "./downloads";
import { RenderError, type RenderOptions, RenderTimeout, runRenderer } from "./renderer";

export interface ChartSource {
  /** A folder, an archive, the name of a chart in `repository`, or a URL such as `oci://…`. */
  readonly chart: string;
  readonly repository?: string | undefined;
  /** Default: the newest. */
  readonly version?: string | undefined;
  /** Whether the OCI registry has no TLS. */
  readonly plainHttp?: boolean | undefined;
}

/** The path of a chart that needs no download. */
export function localChart(
  { chart, repository }: ChartSource,
  directory: string,
): string | undefined {
  const file = path.resolve(directory, chart);
  return !repository && existsSync(file) ? file : undefined;
}

/** Undefined for a source that can mean another chart tomorrow. */
function cacheEntry({ chart, repository = "", version }: ChartSource): string | undefined {
  if (!isExactVersion(version)) return undefined;
  const key = hash("sha256", JSON.stringify([repository.replace(/\/+$/, ""), chart, version]));
  return path.join(cacheDirectory(process.env), "charts", `${key}.tgz`);
}

/** Helm saves whatever a server answers, also a part of an archive or the login page of a proxy. */
function isArchive(file: string): boolean {
  try {
    return gunzipSync(readFileSync(file)).length > 0;
  } catch {
    return false;
  }
}

/** Another run sees the entry only when it is complete. A cache that is not writable only costs time. */
function keep(archive: string, entry: string): void {
  const unfinished = `${entry}.${randomUUID()}`;
  try {
    mkdirSync(path.dirname(entry), { recursive: true });
    copyFileSync(archive, unfinished);
    renameSync(unfinished, entry);
  } catch {
    if (existsSync(unfinished)) rmSync(unfinished);
  }
}

async function pull(source: ChartSource, options: RenderOptions): Promise<string> {
  const { chart, repository = "", version = "" } = source;
  const folder = mkdtempSync(path.join(options.scratch, "chart-"));
  const isPlain = source.plainHttp === true || (chart.startsWith("oci:") && isLoopback(chart));
  const flags = [`--repo=${repository}`, `--version=${version}`, `--destination=${folder}`];
  await runRenderer("helm", ["pull", ...flags, `--plain-http=${isPlain}`, "--", chart], options);
  return path.join(folder, readdirSync(folder)[0] ?? "");
}

/** Waits only once for a server, however many charts it has. */
async function pullUnlessSilent(
  source: ChartSource,
  host: string,
  options: RenderOptions,
): Promise<string> {
  const earlier = options.silentHosts?.get(host);
  if (earlier !== undefined) throw earlier;
  try {
    return await pull(source, options);
  } catch (error) {
    if (error instanceof RenderTimeout) options.silentHosts?.set(host, error);
    throw error;
  }
}

/**
 * @returns the path of the chart's folder or archive
 * @throws RenderError or MissingProgramError
 */
export async function fetchChart(source: ChartSource, options: RenderOptions): Promise<string> {
  const local = localChart(source, options.directory);
  if (local !== undefined) return local;
  if (options.isAsProvider) return pull(source, options);
  const { chart, repository = "" } = source;
  const address = repository || chart;
  if (!URL.canParse(address))
    throw new RenderError(`${JSON.stringify(address)} is neither a file nor a URL`);
  const entry = cacheEntry(source);
  if (entry !== undefined && isArchive(entry)) return entry;
  const forbidden = forbiddenDownload(address);
  if (forbidden !== undefined) throw new RenderError(forbidden);
  const archive = await pullUnlessSilent(source, new URL(address).host, options);
  if (!isArchive(archive)) throw new RenderError("its download is no archive");
  if (entry !== undefined) keep(archive, entry);
  return archive;
}
