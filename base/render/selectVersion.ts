import { mkdtempSync, writeFileSync } from "node:fs";
import path from "node:path";
import { textOrEmpty, valueAt } from "../values";
import { type RenderOptions, runRenderer } from "./renderer";

/**
 * The published version that Helm takes for a version or a range. Helm's ranges are not those of npm, so Helm searches
 * an index of these versions.
 *
 * @param wanted "" for the newest release
 */
export async function selectVersion(
  published: readonly string[],
  wanted: string,
  options: RenderOptions,
): Promise<string | undefined> {
  if (published.includes(wanted)) return wanted;
  if (published.length === 0) return undefined;
  const folder = mkdtempSync(path.join(options.scratch, "versions-"));
  const repositories = path.join(folder, "repositories.yaml");
  const entries = { chart: published.map((version) => ({ name: "chart", version })) };
  writeFileSync(repositories, JSON.stringify({ repositories: [{ name: "own" }] }));
  writeFileSync(path.join(folder, "own-index.yaml"), JSON.stringify({ apiVersion: "v1", entries }));
  const flags = [
    `--repository-config=${repositories}`,
    `--repository-cache=${folder}`,
    `--version=${wanted || "*"}`,
    "--output=json",
  ];
  const output = await runRenderer("helm", ["search", "repo", ...flags], options);
  const [newest] = JSON.parse(output) as readonly unknown[];
  return textOrEmpty(valueAt(newest, "version")) || undefined;
}
