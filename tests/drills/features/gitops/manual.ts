import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { parse } from "yaml";
import { type Json, type JsonObject, objectsAt } from "../../../../base/json";
import { root } from "../../../../base/root";
import type { Files } from "../../grounds/realNode/gitops/gitServer";

/* The examples of docs/features/gitops.md. */

const chartSection = "A chart with database, login and backup";

function blocksIn(heading: string): readonly string[] {
  const page = readFileSync(path.join(root, "docs", "features", "gitops.md"), "utf8");
  const section = page.split(/^## /m).find((one) => one.startsWith(`${heading}\n`)) ?? "";
  return section.match(/(?<=^```yaml\n)[^]*?(?=^```$)/gm) ?? [];
}

/** Each YAML block of a section that begins with its path. */
export const filesIn = (heading: string): Files =>
  Object.fromEntries(
    blocksIn(heading).flatMap((block) => {
      const name = /^# (\S+\.yaml)\n/.exec(block)?.[1];
      return name === undefined ? [] : [[name, block]];
    }),
  );

/** The entries of `hybrid:apps` for the chart. */
export const chartEntries = (): readonly JsonObject[] =>
  objectsAt(parse(blocksIn(chartSection)[0] ?? "") as Json, "hybrid:apps");

/** The HelmRelease, and the chart at the path that it names. */
export function chartRepository(): Files {
  const chart = path.join(root, "examples", "chart");
  const files = readdirSync(chart, { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".yaml"))
    .map((name) => [`charts/notes/${name}`, readFileSync(path.join(chart, name), "utf8")] as const);
  return { ...filesIn(chartSection), ...Object.fromEntries(files) };
}
