import { type AppSettings, appSchema } from "../appSchema";
import { editFix } from "../fix";
import { type App, completeAppIn } from "../planning/apps";
import type { Problem } from "../problem";
import { smtpSchema } from "../smtp";
import { isRecord } from "../values";
import type { PartialSettings } from "./check";

/** An application with its path in the stack file. */
export interface AppEntry<Settings = AppSettings> {
  readonly path: string;
  readonly app: Settings;
}

/** Removes the invalid values of a map, which `validParts` has left undefined. */
const withoutGaps = (value: unknown): unknown =>
  isRecord(value)
    ? Object.fromEntries(Object.entries(value).filter(([, part]) => part !== undefined))
    : value;

const validEntries = (apps: NonNullable<PartialSettings["apps"]>): readonly AppEntry[] =>
  apps.flatMap((entry, index): readonly AppEntry[] => {
    const valid = Object.entries(appSchema.shape).map(([key, schema]) => [
      key,
      schema.safeParse(withoutGaps(entry?.[key as keyof AppSettings])).data,
    ]);
    const { data } = appSchema.safeParse(Object.fromEntries(valid));
    const ofFeatures = Object.entries(entry ?? {}).filter(([key]) => !(key in appSchema.shape));
    if (data === undefined) return [];
    return [{ path: `apps[${index}]`, app: { ...Object.fromEntries(ofFeatures), ...data } }];
  });

/** By the section `apps`. Dozens of checks read it. */
const knownEntries = new WeakMap<object, readonly AppEntry[]>();

/** The applications that have a valid name, each with its valid keys. */
export function appsOf({ apps = [] }: PartialSettings): readonly AppEntry[] {
  const entries = knownEntries.get(apps) ?? validEntries(apps);
  knownEntries.set(apps, entries);
  return entries;
}

/** The valid parts of a stack file, as `completeAppIn` reads them. */
export const clusterOf = (settings: PartialSettings): Parameters<typeof completeAppIn>[0] => {
  const { network: _network, features = [], ...sections } = settings;
  return { ...sections, features, smtp: smtpSchema.safeParse(settings.smtp).data };
};

/** The applications whose site is known, with their defaults. No check needs the image. */
export const completeAppsOf = (settings: PartialSettings): readonly AppEntry<App>[] =>
  appsOf(settings)
    .filter(({ app }) => app.use !== undefined || app.site !== undefined)
    .map(({ path, app }) => ({
      path,
      app: completeAppIn(clusterOf(settings), { ...app, image: app.image ?? "" }),
    }));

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

/** Pairs each item with an earlier item of the same key, if there is one. */
export const duplicates = <Item>(
  items: readonly Item[],
  keyOf: (item: Item) => string,
): readonly (readonly [item: Item, earlier: Item])[] =>
  items.flatMap((item, index) => {
    const earlier = items.slice(0, index).find((other) => keyOf(other) === keyOf(item));
    return earlier === undefined ? [] : [[item, earlier] as const];
  });
