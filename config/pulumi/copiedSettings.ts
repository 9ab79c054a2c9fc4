import { checks } from "../checks";
import { toleranceOfRun, withTolerance } from "../checks/tolerance";
import { featureListOf } from "../apps/inCode";
import type { Problem } from "../problem";
import type { Settings } from "../schema";
import { schemaProblems } from "../schemaProblems";
import { exportedResources } from "../stackState";
import { coreSections } from "../validate";
import { valueAt } from "../values";
import { ofRun } from "./run";

/** The sections as an owner could write them, each as JSON. `helmValues` can have Outputs. */
const sectionsOf = (settings: object): ReadonlyMap<string, string | undefined> =>
  new Map(
    Object.entries(coreSections({ ...settings, helmValues: {} })).map(([key, section]) => [
      key,
      JSON.stringify(section, (_key, value: unknown) =>
        valueAt(value, "isFilled") === true ? undefined : value,
      ),
    ]),
  );

/** The valid settings of this run, the latest first. The JSON also shows a change in place. */
const originals = ofRun(
  (): { settings: Settings; sections: ReturnType<typeof sectionsOf> }[] => [],
);

export function rememberValid(settings: Settings): Settings {
  originals().unshift({ settings, sections: sectionsOf(settings) });
  return settings;
}

/**
 * The problems of a changed copy of validated settings.
 *
 * @param isWhole false for the sections of one component. The others are then those of its cluster
 */
export function copyProblems(copy: Partial<Settings>, isWhole: boolean): readonly Problem[] {
  const given = [...sectionsOf(copy)];
  const [nearest] = originals()
    .map(({ settings, sections }) => ({
      settings,
      changes:
        given.filter(([key, json]) => sections.get(key) !== json).length +
        Number(isWhole && sections.size !== given.length),
    }))
    .toSorted((one, other) => one.changes - other.changes);
  if (nearest ? nearest.changes === 0 : !isWhole) return [];
  const settings = (isWhole ? copy : { ...nearest?.settings, ...copy }) as Settings;
  const written = [...sectionsOf(settings)].flatMap(([key, json]) =>
    json === undefined ? [] : [[key, JSON.parse(json) as unknown]],
  );
  const ofSchema = schemaProblems(Object.fromEntries(written), featureListOf(settings));
  const found = ofSchema.length > 0 ? ofSchema : checks.flatMap((check) => check(settings));
  return withTolerance(found, toleranceOfRun(exportedResources)).filter((one) => !one.isWarning);
}
