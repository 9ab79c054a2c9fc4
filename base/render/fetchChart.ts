// @lazyImports
import { hash } from "node:crypto";
import { mkdtempSync, readdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { cachedArchive, dropFromCache, keepInCache } from "./chartCache";
import { type ChartSource, localChart, type PublishedChart } from "./chartSource";
import { withDependencies } from "./dependencies";
import { forbiddenDownload, isLoopback } from "./downloads";
import { isRefusal, RenderError, RenderFailure } from "./errors";
import { findInRegistry } from "./registry";
import { type RenderOptions, runRenderer } from "./renderer";
import { findInIndex } from "./repositoryIndex";
import { Transfers } from "./transfers";

export interface FetchOptions extends RenderOptions {
  /** Shared by the charts of one run. */
  readonly transfers?: Transfers;
  /**
   * When a cached chart is used without the repository's digest: `never` (the default), `always`, or `offline`, which
   * is when the repository fails.
   */
  readonly trustsCache?: "never" | "offline" | "always";
}

export interface FetchedChart {
  /** The path of its folder or archive. */
  readonly file: string;
  /** Why the provider can get another chart. */
  readonly doubt?: string | undefined;
}

type Download = FetchOptions & { readonly transfers: Transfers };

const isOci = (url: string): boolean => url.startsWith("oci://");

/** A registry has no index: the name of a chart is a part of its URL. */
function withWholeUrl(source: ChartSource): ChartSource {
  const { chart, repository = "" } = source;
  if (!isOci(repository)) return source;
  return { ...source, chart: `${repository.replace(/\/+$/, "")}/${chart}`, repository: "" };
}

async function pullAsProvider(source: ChartSource, options: Download): Promise<string> {
  const { chart, repository = "", version = "" } = source;
  const folder = mkdtempSync(path.join(options.scratch, "chart-"));
  const isPlain = source.plainHttp === true || (isOci(chart) && isLoopback(chart));
  const flags = [`--repo=${repository}`, `--version=${version}`, `--destination=${folder}`];
  const args = ["pull", ...flags, `--plain-http=${isPlain}`, "--", chart];
  const host = URL.parse(repository || chart)?.host ?? "its repository";
  await options.transfers.retried("the chart", { host }, () =>
    runRenderer("helm", args, options).catch((error: unknown) => {
      // Helm's exit code does not tell a passing fault from a lasting one.
      throw isRefusal(error) ? new Error(error.problem) : error;
    }),
  );
  return path.join(folder, readdirSync(folder)[0] ?? "");
}

/** Writes an archive to a file. @returns Helm's reason too, if it cannot load that file */
async function load(
  archive: Buffer,
  options: RenderOptions,
): Promise<{ readonly file: string; readonly defect?: string }> {
  const file = path.join(mkdtempSync(path.join(options.scratch, "chart-")), "chart.tgz");
  writeFileSync(file, archive);
  try {
    await runRenderer("helm", ["show", "chart", "--", file], options);
    return { file };
  } catch (error) {
    if (!isRefusal(error)) throw error;
    return { file, defect: error.problem.replaceAll(file, "chart.tgz") };
  }
}

/** @param digest that the entry must have */
async function fromCache(
  source: ChartSource,
  options: RenderOptions,
  digest?: string,
): Promise<string | undefined> {
  const archive = cachedArchive(source);
  if (archive === undefined) return undefined;
  const isOutdated = digest !== undefined && hash("sha256", archive) !== digest;
  const loaded = isOutdated ? undefined : await load(archive, options);
  if (loaded !== undefined && loaded.defect === undefined) return loaded.file;
  dropFromCache(source);
  return undefined;
}

async function findPublished(source: ChartSource, options: Download): Promise<PublishedChart> {
  const { chart, repository } = source;
  const { transfers } = options;
  if (isOci(chart)) return findInRegistry(source, transfers, options);
  if (!repository) return { url: new URL(chart) };
  const entry = await findInIndex(source, transfers, options);
  const { url, version } = entry;
  // An index can point to a registry.
  return isOci(url.href) ? findInRegistry({ chart: url.href, version }, transfers, options) : entry;
}

/** The cached chart if it has the published digest, or else the published one. */
async function currentChart(source: ChartSource, options: Download): Promise<string> {
  const { transfers } = options;
  const { url, digest, authorization } = await findPublished(source, options);
  const cached = digest === undefined ? undefined : await fromCache(source, options, digest);
  if (cached !== undefined) return cached;
  const accept = "application/gzip,application/octet-stream";
  return transfers.retried("the chart", url, async () => {
    const archive = await transfers.get(url, { accept, ...(authorization && { authorization }) });
    const { file, defect } = await load(archive, options);
    // Like Helm, this accepts a chart whose digest in the index is wrong.
    if (defect === undefined) {
      keepInCache(source, archive);
      return file;
    }
    if (hash("sha256", archive) !== digest) throw new Error(`Helm cannot load it (${defect})`);
    const problem = `Helm cannot load the chart that ${url.host} publishes (${defect})`;
    throw new RenderFailure(problem, "use another version of the chart");
  });
}

async function remoteChart(source: ChartSource, options: Download): Promise<FetchedChart> {
  const { chart, repository = "" } = source;
  const address = repository || chart;
  if (options.isAsProvider) return { file: await pullAsProvider(source, options) };
  if (!address.includes("://") || !URL.canParse(address))
    throw new RenderError(`${JSON.stringify(address.split("?")[0])} is neither a file nor a URL`);
  const forbidden = forbiddenDownload(address);
  if (forbidden !== undefined || options.trustsCache === "always") {
    const file = await fromCache(source, options);
    if (file !== undefined) return { file };
    if (forbidden !== undefined) throw new RenderError(forbidden);
  }
  try {
    return { file: await currentChart(source, options) };
  } catch (error) {
    if (!(error instanceof RenderFailure) || options.trustsCache !== "offline") throw error;
    const file = await fromCache(source, options);
    if (file === undefined) throw error;
    return {
      file,
      doubt: `its cached chart is not compared with the repository (${error.problem})`,
    };
  }
}

/**
 * The chart that the provider would install, with its dependencies.
 *
 * @throws RenderError or MissingProgramError
 */
export async function fetchChart(
  source: ChartSource,
  options: FetchOptions,
): Promise<FetchedChart> {
  const { transfers = new Transfers() } = options;
  const download = (written: ChartSource): Promise<FetchedChart> => {
    const remote = withWholeUrl(written);
    // The file lasts only as long as its folder.
    const key = [options.scratch, remote.repository ?? "", remote.chart, remote.version ?? ""];
    return transfers.once(key, () => remoteChart(remote, { ...options, transfers }));
  };
  const local = localChart(source, options.directory);
  if (local === undefined) return download(source);
  let doubt: string | undefined;
  const downloadDependency = async (dependency: ChartSource): Promise<string> => {
    const fetched = await download(dependency);
    doubt ??= fetched.doubt;
    return fetched.file;
  };
  const file = await withDependencies(local, source, downloadDependency, options);
  return { file, doubt };
}
