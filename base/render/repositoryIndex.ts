import { parse } from "yaml";
import { listAt } from "../lists";
import { isRecord, textOrEmpty, toStrings, valueAt } from "../values";
import type { ChartSource, PublishedChart } from "./chartSource";
import { RenderFailure } from "./errors";
import type { RenderOptions } from "./renderer";
import { selectVersion } from "./selectVersion";
import type { Transfers } from "./transfers";

/** Each scalar stays a text: the version 1.10 is not 1.1. */
export const parseTexts = (text: string): unknown =>
  parse(text, { schema: "failsafe", merge: true, uniqueKeys: false, logLevel: "error" });

/** The lines of one chart in an index as Helm writes it. Parsing a whole index can take a minute. */
function sectionOf(index: string, chart: string): string | undefined {
  const name = RegExp.escape(chart);
  const heading = RegExp(`^ {2}["']?${name}["']?:\\r?\\n`, "m").exec(index);
  if (heading === null) return undefined;
  const rest = index.slice(heading.index + heading[0].length);
  const end = rest.search(/^ {0,2}[^\s#-]/m);
  return end === -1 ? rest : rest.slice(0, end);
}

const isAsHelmWrites = (index: string): boolean => /^entries:\r?\n {2}\S+:\r?\n +- /m.test(index);

/** The published versions of each chart in an index. */
type Index = (chart: string) => readonly unknown[];

function wholeIndex(text: string): Index {
  let index: unknown;
  try {
    index = /^\s*\{\s*"/.test(text) ? JSON.parse(text) : parseTexts(text);
  } catch {
    // The parser's message would quote the answer.
  }
  if (!isRecord(valueAt(index, "entries"))) throw new Error("the answer is no index of charts");
  return (chart) => listAt(index, "entries", chart);
}

function readIndex(text: string): Index {
  if (!isAsHelmWrites(text)) return wholeIndex(text);
  let whole: Index | undefined;
  return (chart) => {
    try {
      return listAt(parseTexts(sectionOf(text, chart) ?? ""));
    } catch {
      // An alias can refer to the lines of another chart.
      whole ??= wholeIndex(text);
      return whole(chart);
    }
  };
}

/** As in Helm, a relative URL keeps the query of the repository. */
function below(repository: string, reference: string): URL {
  if (URL.canParse(reference)) return new URL(reference);
  const base = new URL(repository);
  base.pathname = base.pathname.replace(/\/*$/, "/");
  const url = new URL(reference, base);
  url.search = base.search;
  return url;
}

/**
 * Looks a chart up in the index of its repository, which a run reads once.
 *
 * @throws RenderError or MissingProgramError
 */
export async function findInIndex(
  { chart, repository = "", version = "" }: ChartSource,
  transfers: Transfers,
  options: RenderOptions,
): Promise<PublishedChart & { readonly version: string }> {
  const url = below(repository, "index.yaml");
  const index = await transfers.once(["index", url], () =>
    transfers.retried("the index", url, async () =>
      readIndex((await transfers.get(url, { "accept-encoding": "gzip" })).toString()),
    ),
  );
  const entries = index(chart);
  const versions = entries.map((entry) => textOrEmpty(valueAt(entry, "version")));
  const selected = (await selectVersion(versions, version, options)) ?? "";
  const entry = selected === "" ? undefined : entries[versions.indexOf(selected)];
  const [reference] = toStrings(valueAt(entry, "urls"));
  if (reference === undefined) {
    const problem = `the index of ${url.host} lacks the chart ${`${chart} ${version}`.trim()}`;
    throw new RenderFailure(problem, "correct the chart's name or version");
  }
  const digest = textOrEmpty(valueAt(entry, "digest")).replace(/^sha256:/, "");
  return { url: below(repository, reference), digest: digest || undefined, version: selected };
}
