import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import type { Settings } from "../../../config/schema";
import { dashboardFiles } from ".";

/** Writes the dashboards of a stack for another Grafana, and prints their paths. */
export function exportDashboards(project: string, stack: string, settings: Settings): void {
  const directory = path.join(project, "dist", "dashboards", stack);
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  for (const [name, text] of Object.entries(dashboardFiles(settings))) {
    writeFileSync(path.join(directory, name), text);
    console.log(path.join(directory, name));
  }
}
