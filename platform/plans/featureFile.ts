import { existsSync } from "node:fs";
import { createRequire } from "node:module";
import path from "node:path";
import { codeDirectory } from "../../base/root";

/** Contains the folder `features`. */
export const platformDirectory: string = path.join(codeDirectory, "platform");

/** The optional files of a feature. Each belongs to one layer, and no other layer loads it. */
export type FeatureFileName =
  "component" | "rules" | "doctor" | "purge" | "backup" | "loss" | "up" | "lab";

/**
 * Loads `platform/features/<key>/<name>.ts`.
 *
 * @param directory the folder that contains `features`
 * @returns its default export; undefined if the feature has no such file
 */
export function featureFile(
  key: string,
  name: FeatureFileName,
  directory = platformDirectory,
): unknown {
  const file = path.join(directory, "features", key, name + path.extname(__filename));
  if (!existsSync(file)) return undefined;
  const loaded = createRequire(__filename)(file) as { readonly default?: unknown };
  if (loaded.default === undefined) {
    throw new Error(
      `${path.relative(directory, file)}: has no default export. Fix: add one (CONTRIBUTING.md, 'Add a feature')`,
    );
  }
  return loaded.default;
}
