import { mkdirSync, mkdtempSync, readdirSync, readFileSync } from "node:fs";
import { statSync, writeFileSync } from "node:fs";
import path from "node:path";
import { gunzipSync } from "node:zlib";
import { Parser } from "tar";

export interface ChartFile {
  /** Its path in the chart, such as `charts/database/templates/claim.yaml`. */
  readonly name: string;
  readonly read: () => Buffer;
}

/** Helm accepts no larger chart. */
const maxOutputLength = 100 * 2 ** 20;

/** An archive has its files in one folder. */
function archivedFiles(archive: Buffer): readonly ChartFile[] {
  const files: ChartFile[] = [];
  const parser = new Parser({
    filter: (name) => !name.split("/").includes(".."),
    onReadEntry: (entry) => {
      const chunks: Buffer[] = [];
      entry.on("data", (chunk) => chunks.push(chunk));
      const name = entry.path.replace(/^[^/]*\//, "");
      if (entry.type === "File") files.push({ name, read: () => Buffer.concat(chunks) });
    },
  });
  parser.end(gunzipSync(archive, { maxOutputLength }));
  return files;
}

/** Helm reads a subchart from a folder as it does from an archive. */
const withSubcharts = (files: readonly ChartFile[]): readonly ChartFile[] =>
  files.flatMap((file) => {
    if (!/(^|\/)charts\/[^/]+\.tgz$/.test(file.name)) return file;
    const folder = file.name.slice(0, -".tgz".length);
    const inner = withSubcharts(archivedFiles(file.read()));
    return inner.map(({ name, read }) => ({ name: `${folder}/${name}`, read }));
  });

const filesInFolder = (folder: string): readonly ChartFile[] =>
  readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter((name) => statSync(path.join(folder, name), { throwIfNoEntry: false })?.isFile())
    .map((name) => ({ name, read: () => readFileSync(path.join(folder, name)) }));

/** @param chart the path of its folder or archive */
export const chartFiles = (chart: string): readonly ChartFile[] =>
  withSubcharts(
    statSync(chart).isDirectory() ? filesInFolder(chart) : archivedFiles(readFileSync(chart)),
  );

/** @returns the path of the new folder below `scratch` */
export function writeChart(files: readonly ChartFile[], scratch: string): string {
  const folder = mkdtempSync(path.join(scratch, "copy-"));
  for (const { name, read } of files) {
    const file = path.join(folder, name);
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, read());
  }
  return folder;
}
