import type { z } from "zod";
import { appSchema } from "../section";
import { cleanForm } from "../../../config/sections/values/cleanForm";
import type { Features } from "../../plans/feature";
import { entryOf, factsOf } from "./readyMadeSettings";
import { isRecord } from "../../../base/values";

/* The keys of features decide which features are on, so they are read before the schema. */

type Keys = Readonly<Record<string, unknown>>;

/** The schemas of all keys that the features add to an application. */
export const appKeysOf = (features: Features): Readonly<Record<string, z.ZodType>> =>
  Object.fromEntries(
    Object.values(features).flatMap(({ appKeys = {} }) =>
      Object.entries(appKeys as Readonly<Record<string, z.ZodType>>),
    ),
  );

/** A map of the owner adds to that of a ready-made application. Any other value replaces it. */
export function overridden(ofEntry: unknown, own: unknown): unknown {
  if (own === undefined) return ofEntry;
  return isRecord(ofEntry) && isRecord(own) ? { ...ofEntry, ...own } : own;
}

/** Spaces around a word are dropped, unless the schema accepts them. */
function cleanValue(schema: z.ZodType, value: unknown, key: string): unknown {
  const isWord = typeof value === "string" && !schema.safeParse(value).success;
  return cleanForm(schema, isWord ? value.trim() : value, key);
}

/** The keys of features in an entry: those of the owner in their clean form, and those of its ready-made application. */
export function featureKeysOf(written: Keys, sections: Keys, features: Features): Keys {
  const ofOwner = Object.fromEntries(
    Object.entries(appKeysOf(features))
      .filter(([key]) => written[key] !== undefined)
      .map(([key, schema]) => [key, cleanValue(schema, written[key], key)]),
  );
  if (written["use"] === undefined) return ofOwner;
  const own = { ...(cleanForm(appSchema, written) as Keys), ...ofOwner };
  const entry = entryOf(own);
  if (entry === undefined) return ofOwner;
  const facts = factsOf(own, sections);
  const added = Object.entries(features).flatMap(([key, feature]) => {
    const hasSection = sections[key] !== undefined;
    return Object.entries({
      ...feature.readyMadeKeys?.(entry, facts, hasSection, sections),
      ...(feature.scrapesApps &&
        hasSection && { metrics: overridden(entry.metrics, own["metrics"]) }),
    });
  });
  return { ...ofOwner, ...Object.fromEntries(added.filter(([, value]) => value !== undefined)) };
}

/** The sections of a stack file, with these keys in each application. A second call changes nothing. */
export function withFeatureKeys(sections: Keys, features: Features = {}): Keys {
  const written: unknown = sections["apps"];
  if (!Array.isArray(written)) return sections;
  const apps = written.map((app: unknown) =>
    isRecord(app) ? { ...app, ...featureKeysOf(app, sections, features) } : app,
  );
  return { ...sections, apps };
}
