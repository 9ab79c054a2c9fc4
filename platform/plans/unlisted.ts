import { existsSync, readdirSync } from "node:fs";
import path from "node:path";
import { textFix } from "../../config/problems/fix";
import type { Problem } from "../../config/problems/problem";
import { platformDirectory } from "./featureFile";

/** The names of the folders in `platform/features/`, which are the keys of their sections. */
function featureFolders(directory: string): readonly string[] {
  if (!existsSync(directory)) return [];
  return readdirSync(directory, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => name);
}

/** The problem of a feature's section or secret in a program that has not passed the list of features. */
export function unlistedFeature(
  key: string,
  directory: string = path.join(platformDirectory, "features"),
): Problem | undefined {
  const folder = featureFolders(directory).find(
    (name) => key.startsWith(name) && /^([A-Z]|$)/.test(key.slice(name.length)),
  );
  if (folder === undefined) return undefined;
  return {
    path: key,
    message: `belongs to the feature ${folder}, but the program does not load features`,
    ...textFix(
      "remove it, or call hybridStack() in index.ts, and move your own resources to custom/index.ts (docs/pulumi/custom-code.md)",
    ),
  };
}
