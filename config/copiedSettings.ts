import { judgeFindings } from "./checks/common/judgeFindings";
import { judgingOfRun } from "./judgingOfRun";
import { formatProblem } from "./problems/configError";
import type { Finding } from "./problems/finding";
import { fixInCode } from "./problems/printedFix";
import { textFix } from "./problems/fix";
import { isError, parsePath } from "./problems/problem";
import type { Problem } from "./problems/problem";
import type { Settings } from "./sections/settings";
import { schemaProblems } from "./checks/input/schemaProblems";
import { coreSections } from "./validate";
import { textOrEmpty, valueAt, valueAtPath } from "../base/values";
import { ofRun } from "../base/pulumi/run";
import { warn } from "./problems/wording";
import type { Platform } from "./platform";
import { checksWith } from "./checks";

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
const originals = ofRun((): ReturnType<typeof sectionsOf>[] => []);

export function rememberValid(settings: Settings): Settings {
  originals().unshift(sectionsOf(settings));
  return settings;
}

/** Its subject is the path, with the name of each entry of a list in the place of its index. */
function findingOfCopy(settings: Settings, path: string): Finding {
  const subject = path.replaceAll(/\[\d+\]/g, (index, offset: number) => {
    const entry = valueAtPath(settings, parsePath(path.slice(0, offset) + index));
    return `[${textOrEmpty(typeof entry === "string" ? entry : valueAt(entry, "name"))}]`;
  });
  return { name: "changed-settings-are-valid", subject: `settings.${subject}` };
}

/** The problems of a changed copy of validated settings. Each is a finding, so this prints it as a warning in a repair. */
export function copyProblems(settings: Settings, platform: Platform): readonly Problem[] {
  const given = [...sectionsOf(settings)];
  const [nearest] = originals()
    .map((sections) => ({
      sections,
      changes:
        given.filter(([key, json]) => sections.get(key) !== json).length +
        Number(sections.size !== given.length),
    }))
    .toSorted((left, right) => left.changes - right.changes);
  if (nearest?.changes === 0) return [];
  const written = given.flatMap(([key, json]) =>
    json === undefined ? [] : [[key, JSON.parse(json) as unknown]],
  );
  const ofSchema = schemaProblems(Object.fromEntries(written), platform);
  const isChanged = (section: string): boolean =>
    given.some(([key, json]) => key === section && nearest?.sections.get(key) !== json);
  const refused = (problems: readonly Problem[]): readonly Problem[] => {
    const found = judgeFindings(
      problems
        .filter(({ isWarning, path }) => !isWarning || isChanged(String(parsePath(path)[0])))
        .map((problem) => ({ finding: findingOfCopy(settings, problem.path), ...problem })),
      judgingOfRun(),
    );
    for (const problem of found.filter(({ isWarning }) => isWarning)) {
      const fix = fixInCode(problem.remedy, (path) => `settings.${path}`);
      void warn(formatProblem({ ...problem, label: `settings.${problem.path}`, ...textFix(fix) }));
    }
    return found.filter(isError);
  };
  const errors = refused(ofSchema);
  return errors.length > 0
    ? errors
    : refused(checksWith(platform).flatMap((check) => check(settings)));
}
