import type { AppContainer } from "./containers";
import type { App } from "./apps";

/** The keys whose paths containers can mount. */
export const pathKeys = [
  "shared",
  "volumes",
  "files",
  "templates",
  "secretFiles",
  "scratch",
] as const;
export type PathKey = (typeof pathKeys)[number];

export const isFileKey = (key: PathKey): boolean =>
  key === "files" || key === "templates" || key === "secretFiles";

/** A directory or file of an application. */
export interface AppPath {
  readonly key: PathKey;
  readonly path: string;
}

export const pathsOf = (app: Pick<App, PathKey>): readonly AppPath[] =>
  pathKeys.flatMap((key) =>
    (key === "scratch" ? (app.scratch ?? []) : Object.keys(app[key] ?? {})).map((path) => ({
      key,
      path,
    })),
  );

/** A mount of one container. */
export interface ChosenMount {
  /** The path in the container. */
  readonly target: string;
  /** The path of the application, as `mounts` has it. */
  readonly written: string;
  /** Undefined if the application has no such path, which the checks refuse. */
  readonly source: AppPath | undefined;
}

/** What a container mounts. */
export function mountsOf(
  app: Pick<App, PathKey>,
  { mounts }: Pick<AppContainer, "mounts">,
): readonly ChosenMount[] {
  const paths = pathsOf(app);
  if (mounts === undefined) {
    return paths.map((source) => ({ target: source.path, written: source.path, source }));
  }
  const pairs = Array.isArray(mounts)
    ? mounts.map((path) => [path, path] as const)
    : Object.entries(mounts);
  const longestFirst = paths.toSorted((left, right) => right.path.length - left.path.length);
  return pairs.map(([target, written]) => ({
    target,
    written,
    source: longestFirst.find(
      ({ key, path }) => written === path || (!isFileKey(key) && written.startsWith(`${path}/`)),
    ),
  }));
}
