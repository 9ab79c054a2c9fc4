import type { ResolvedApp } from "../model/app";
import { missingKeys } from "../model/resolve";
import { knownAppsOf } from "../model/resolved";
import { type AppEntry, resolveValidEntries, validEntries } from "../model/validEntries";
import { editFix } from "../../../config/problems/fix";
import type { Problem } from "../../../config/problems/problem";
import type { PartialSettings } from "../../../config/checks/common/check";

/** The applications that have a valid name, each with its valid keys. */
export const appsOf = (settings: PartialSettings): readonly AppEntry[] =>
  knownAppsOf(settings)?.map(({ path, entry }) => ({ path, app: entry })) ?? validEntries(settings);

/** The applications whose site is known, with their defaults. No check needs the image. */
export const completeAppsOf = (settings: PartialSettings): readonly ResolvedApp[] =>
  (knownAppsOf(settings) ?? resolveValidEntries(settings)).filter(
    ({ entry }) => !missingKeys(entry).includes("site"),
  );

/** A problem of one key of an application, which an edit of its entry solves. */
export const appProblem = (path: string, key: string, message: string, edit: string): Problem => ({
  path: `${path}.${key}`,
  message,
  ...editFix(`${edit} at hybrid:${path}`),
});

/** As `appProblem`, for a setting that may be intended. */
export const appWarning = (path: string, key: string, message: string, edit: string): Problem => ({
  ...appProblem(path, key, message, edit),
  isWarning: true,
});

/** The path of a container's key in its entry. */
export const keyIn = (container: { readonly key: string }, key: string): string =>
  container.key === "" ? key : `${container.key}.${key}`;
