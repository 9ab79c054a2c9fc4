import { checks } from "./checks";
import { toleranceOfRun, withTolerance } from "./checks/common/tolerance";
import { featureListOf } from "./model/apps/inCode";
import { fixInCode } from "./problems/printedFix";
import { isError, parsePath, remedyOf } from "./problems/problem";
import type { Problem, ResourcePattern } from "./problems/problem";
import { resourceType } from "./base/pulumi/resourceTypes";
import type { Settings } from "./sections/settings";
import { schemaProblems } from "./checks/input/schemaProblems";
import { exportedResources } from "./base/pulumi/stackState";
import { coreSections } from "./validate";
import { textOrEmpty, toStrings, valueAt, valueAtPath } from "./base/values";
import { ofRun } from "./base/pulumi/run";
import { warn } from "./problems/wording";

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

/** Earlier releases deployed any copy. The state records `adminCidrs`, and may have any other fault. */
function deployedWith(settings: Settings, path: string): readonly ResourcePattern[] {
  const name = textOrEmpty(valueAt(settings, "cluster", "name"));
  const value = path.startsWith("network.adminCidrs") && valueAtPath(settings, parsePath(path));
  return [[`${resourceType.hybridCluster}::`, name, ...(value ? toStrings([value].flat()) : [])]];
}

/**
 * The problems of a changed copy of validated settings. It prints those that may be deployed as warnings.
 *
 * @param isWhole false for the sections of one component. The others are then those of its cluster
 */
export function copyProblems(copy: Partial<Settings>, isWhole: boolean): readonly Problem[] {
  const given = [...sectionsOf(copy)];
  const [nearest] = originals()
    .map(({ settings, sections }) => ({
      settings,
      sections,
      changes:
        given.filter(([key, json]) => sections.get(key) !== json).length +
        Number(isWhole && sections.size !== given.length),
    }))
    .toSorted((left, right) => left.changes - right.changes);
  if (nearest ? nearest.changes === 0 : !isWhole) return [];
  const settings = (isWhole ? copy : { ...nearest?.settings, ...copy }) as Settings;
  const written = [...sectionsOf(settings)].flatMap(([key, json]) =>
    json === undefined ? [] : [[key, JSON.parse(json) as unknown]],
  );
  const ofSchema = schemaProblems(Object.fromEntries(written), featureListOf(settings));
  const isChanged = (section: string): boolean =>
    given.some(([key, json]) => key === section && nearest?.sections.get(key) !== json);
  const refused = (problems: readonly Problem[]): readonly Problem[] => {
    const found = withTolerance(
      problems
        .filter(({ isWarning, path }) => !isWarning || isChanged(String(parsePath(path)[0])))
        .map((problem) => ({ deployedAs: deployedWith(settings, problem.path), ...problem })),
      toleranceOfRun(exportedResources),
    );
    for (const problem of found.filter(({ isWarning }) => isWarning)) {
      const fix = fixInCode(remedyOf(problem), (path) => `settings.${path}`);
      void warn(`settings.${problem.path}: ${problem.message}. Fix: ${fix}`);
    }
    return found.filter(isError);
  };
  const errors = refused(ofSchema);
  return errors.length > 0 ? errors : refused(checks.flatMap((check) => check(settings)));
}
