import { globSync, readFileSync } from "node:fs";
import path from "node:path";
import { root } from "../../base/root";

/* What Renovate extracts with renovate.json: the matches of its regex managers, and the files of the others. */

interface CustomManager {
  readonly managerFilePatterns: readonly string[];
  readonly matchStrings: readonly string[];
  readonly depNameTemplate?: string;
  readonly datasourceTemplate?: string;
}

interface Configuration {
  readonly enabledManagers: readonly string[];
  readonly ignorePaths: readonly string[];
  readonly customManagers: readonly CustomManager[];
  readonly packageRules: readonly {
    readonly enabled?: boolean;
    readonly matchDepNames?: readonly string[];
    readonly prBodyNotes?: readonly string[];
  }[];
  readonly "github-actions": Pick<CustomManager, "managerFilePatterns">;
  readonly gitlabci: Pick<CustomManager, "managerFilePatterns">;
}

export interface Dependency {
  readonly file: string;
  readonly datasource: string;
  readonly name: string;
  readonly version: string;
  readonly digest: string | undefined;
  readonly registryUrl: string | undefined;
}

export const projectText = (file: string): string => readFileSync(path.join(root, file), "utf8");

export const renovate = JSON.parse(projectText("renovate.json")) as Configuration;

export const projectFiles: readonly string[] = globSync(["**/*", ".github/**/*"], {
  cwd: root,
  exclude: (file) => ["node_modules", "dist", "custom"].includes(path.basename(file)),
});

const matchesAny = (text: string, globs: readonly string[]): boolean =>
  globs.some((glob) => path.matchesGlob(text, glob));

const reads = (patterns: readonly string[], file: string): boolean =>
  patterns.some((pattern) => new RegExp(pattern.slice(1, -1)).test(file)) &&
  !matchesAny(file, renovate.ignorePaths);

/** Whether one of Renovate's own managers reads a file. */
export const hasManager = (file: string): boolean =>
  Object.entries({
    npm: [String.raw`/(^|/)package\.json$/`],
    gomod: [String.raw`/(^|/)go\.mod$/`],
    "github-actions": renovate["github-actions"].managerFilePatterns,
    gitlabci: renovate.gitlabci.managerFilePatterns,
  }).some(([name, patterns]) => renovate.enabledManagers.includes(name) && reads(patterns, file));

export const isDisabled = (name: string): boolean =>
  renovate.packageRules.some(
    ({ enabled, matchDepNames = ["**"] }) => enabled === false && matchesAny(name, matchDepNames),
  );

/** The dependencies that the regex managers find in a file. */
export function dependenciesIn(file: string, text?: string): readonly Dependency[] {
  if (!renovate.enabledManagers.includes("custom.regex")) return [];
  return renovate.customManagers
    .filter(({ managerFilePatterns }) => reads(managerFilePatterns, file))
    .flatMap(({ matchStrings, depNameTemplate = "{{{depName}}}", datasourceTemplate }) =>
      matchStrings
        .flatMap((pattern) => [...(text ?? projectText(file)).matchAll(new RegExp(pattern, "g"))])
        .map(({ groups = {} }) => ({
          file,
          datasource: datasourceTemplate ?? groups["datasource"] ?? "",
          name: depNameTemplate.replaceAll(/{{{(\w+)}}}/g, (_, key: string) => groups[key] ?? ""),
          version: groups["currentValue"] ?? "",
          digest: groups["currentDigest"],
          registryUrl: groups["registryUrl"],
        })),
    )
    .filter(({ name }) => !isDisabled(name));
}
