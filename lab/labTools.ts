import { globSync, readFileSync } from "node:fs";
import path from "node:path";
import { engineTools } from "../cli/base/tools/ensureTools";
import type { ToolName } from "../cli/base/tools/recipes";
import { programNames } from "./controlPlane/programs";

/** The lab renders only the owner's charts with Helm. */
const hasOwnCharts = (project: string): boolean =>
  globSync(["index.ts", "custom/**/*.ts"], { cwd: project, exclude: ["**/node_modules"] }).some(
    (file) => /helm|chart/i.test(readFileSync(path.join(project, file), "utf8")),
  );

/** The tools of `hybrid lab`. */
export const labTools = (project: string): readonly ToolName[] => [
  ...engineTools,
  "talos-config",
  ...programNames,
  ...(hasOwnCharts(project) ? (["helm"] as const) : []),
];
