import { existsSync, mkdirSync, mkdtempSync, readdirSync } from "node:fs";
import { readFileSync, symlinkSync } from "node:fs";
import path from "node:path";
import { listAt } from "../lists";
import { textOrEmpty, valueAt } from "../values";
import type { ChartSource } from "./chartSource";
import { RenderError } from "./errors";
import { type RenderOptions, runRenderer } from "./renderer";
import { parseTexts } from "./repositoryIndex";

/** The second file of each pair is that of a chart with `apiVersion: v1`. */
const declaringFiles = ["Chart.yaml", "requirements.yaml"];
const lockFiles = ["Chart.lock", "requirements.lock"];

function dependenciesIn(folder: string, files: readonly string[]): readonly ChartSource[] {
  const entriesOf = (file: string): readonly unknown[] => {
    try {
      return listAt(parseTexts(readFileSync(path.join(folder, file), "utf8")), "dependencies");
    } catch {
      // An archive has no such file, and Helm reports an invalid one.
      return [];
    }
  };
  return files.flatMap(entriesOf).map((entry) => ({
    chart: textOrEmpty(valueAt(entry, "name")),
    repository: textOrEmpty(valueAt(entry, "repository")),
    version: textOrEmpty(valueAt(entry, "version")),
  }));
}

const namesIn = (folder: string): readonly string[] =>
  existsSync(folder) ? readdirSync(folder) : [];

/** The provider downloads all dependencies of a folder if it lacks one of them. */
function neededDependencies(folder: string, { dependencies }: ChartSource): readonly ChartSource[] {
  if (dependencies === undefined) return [];
  const declared = dependenciesIn(folder, declaringFiles);
  if (declared.length === 0) return [];
  const present = namesIn(path.join(folder, "charts")).map((name) =>
    name.replace(/-v?\d+\.\d.*\.tgz$/, ""),
  );
  if (declared.every(({ chart }) => present.includes(chart))) return [];
  const all = dependencies === "declared" ? declared : dependenciesIn(folder, lockFiles);
  // One chart can have several aliases. A dependency without a repository is a folder in `charts`.
  const distinct = new Map(all.map((source) => [JSON.stringify(source), source]));
  return [...distinct.values()].filter(({ repository }) => repository !== "");
}

async function packaged(folder: string, options: RenderOptions): Promise<string> {
  const target = mkdtempSync(path.join(options.scratch, "package-"));
  await runRenderer("helm", ["package", `--destination=${target}`, "--", folder], options);
  const [archive] = readdirSync(target);
  if (archive === undefined) throw new RenderError(`Helm has not packaged ${folder}`);
  return path.join(target, archive);
}

/**
 * A local chart with the dependencies that the provider would download. The chart's own folder stays unchanged.
 *
 * @param download returns the path of the archive of a remote chart
 * @returns the path of the chart, or of a folder with links to its files
 */
export async function withDependencies(
  folder: string,
  source: ChartSource,
  download: (dependency: ChartSource) => Promise<string>,
  options: RenderOptions,
): Promise<string> {
  const needed = neededDependencies(folder, source);
  if (needed.length === 0) return folder;
  const copy = mkdtempSync(path.join(options.scratch, "chart-"));
  mkdirSync(path.join(copy, "charts"));
  const subfolders = namesIn(path.join(folder, "charts")).filter((name) => !name.endsWith(".tgz"));
  const kept = [
    ...namesIn(folder).filter((name) => name !== "charts"),
    ...subfolders.map((name) => path.join("charts", name)),
  ];
  for (const name of kept) symlinkSync(path.join(folder, name), path.join(copy, name));
  for (const [index, dependency] of needed.entries()) {
    const [, relative] = /^file:\/\/(.*)/.exec(dependency.repository ?? "") ?? [];
    const archive = await (relative === undefined
      ? download(dependency)
      : packaged(path.resolve(folder, relative), options));
    symlinkSync(archive, path.join(copy, "charts", `dependency-${index}.tgz`));
  }
  return copy;
}
