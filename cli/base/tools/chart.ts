import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
} from "node:fs";
import path from "node:path";
import { run } from "../../../base/processes";
import { type Tool, toolSource } from "./recipes";

/** The path is in the state of every stack, so the chart is a copy in the project. */
export const chartIn = (directory: string): string =>
  path.join(directory, "charts", "gateway-api-crds");

/** Makes the chart of the Gateway API from its sources, if their manifests are the pinned ones. */
export async function makeChart(tool: Tool, sources: string, chart: string): Promise<void> {
  const args = [toolSource(tool.name, "chart.js"), sources, tool.version, chart];
  const { code, stderr } = await run(process.execPath, args);
  if (code !== 0) throw new Error(stderr.trim());
}

export function hasChart({ version }: Tool, directory: string): boolean {
  const file = path.join(chartIn(directory), "Chart.yaml");
  return existsSync(file) && readFileSync(file, "utf8").includes(`"version": "${version}"`);
}

/** Replaces the project's chart by that of a cache entry. */
export function copyChart(tool: Tool, entry: string, directory: string): void {
  const chart = chartIn(directory);
  mkdirSync(path.dirname(chart), { recursive: true });
  const scratch = mkdtempSync(`${chart}.new-`);
  try {
    cpSync(entry, path.join(scratch, "new"), { recursive: true });
    if (existsSync(chart)) renameSync(chart, path.join(scratch, "old"));
    renameSync(path.join(scratch, "new"), chart);
  } catch (error) {
    // Another run may have been faster.
    if (!hasChart(tool, directory)) throw error;
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}
