import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import type { Settings } from "../../../../config/sections/settings";
import { dashboardFiles } from ".";

/** Writes the dashboards of a stack for another Grafana. @returns their paths */
export function exportDashboards(
  project: string,
  stack: string,
  settings: Settings,
): readonly string[] {
  const directory = path.join(project, "dist", "dashboards", stack);
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  return Object.entries(dashboardFiles(settings)).map(([name, text]) => {
    writeFileSync(path.join(directory, name), text);
    return path.join(directory, name);
  });
}
