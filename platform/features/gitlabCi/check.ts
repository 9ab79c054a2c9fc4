import type { ResolvedApp } from "../../apps/model/app";
import { appProblem, completeAppsOf } from "../../apps/checks/appEntries";
import type { Feature } from "../../plans/feature";
import { editFix, removalFix } from "../../../config/problems/fix";
import { isHomeOnly } from "../../../config/model/network/appAccess";
import { entryOf, loginModeOf } from "../../apps/model/readyMadeSettings";
import { formatValue, type Problem } from "../../../config/problems/problem";
import { valueAt } from "../../../base/values";
import type { CiKeys, GitlabCi } from "./schema";

type Entry = ResolvedApp<CiKeys>;

/** What keeps jobs and nodes away from the host name, with its key. */
function obstacleOf({ app }: Entry): readonly [key: string, reason: string] | undefined {
  if (isHomeOnly(app)) return ["access", "'access: home', whose proxy refuses pods and nodes"];
  return loginModeOf(valueAt(app, "login")) === "proxy"
    ? ["login", "'login: proxy', which refuses jobs and nodes"]
    : undefined;
}

function keyProblems(app: Entry, key: keyof CiKeys): readonly Problem[] {
  const { path, entry } = app;
  const ci = entryOf(entry)?.ci;
  if (ci === undefined) {
    const actual = entry.use === undefined ? "no 'use'" : `'use: ${entry.use}'`;
    const message = `expected it only with 'use: gitlab', got ${actual}`;
    return [{ path: `${path}.${key}`, message, ...removalFix(`${path}.${key}`) }];
  }
  const variable = ci.variables[key];
  const isReplaced = variable in { ...entry.env, ...entry.secrets };
  const obstacle = isReplaced
    ? [variable, `your own ${variable}, which replaces its setup`]
    : obstacleOf(app);
  if (obstacle === undefined) return [];
  const [cause, reason] = obstacle;
  const edit = `remove '${cause}', or set '${key}: false'`;
  return [appProblem(path, key, `cannot work with ${reason}`, edit)];
}

export const checkGitlabCi: NonNullable<Feature<GitlabCi>["check"]> = (_, core, __, written) => {
  const apps = completeAppsOf(core) as readonly Entry[];
  const [first, ...others] = apps.filter(({ app }) => app.runner === true);
  const isUnused = first === undefined && Object.keys(written?.["gitlabCi"] ?? {}).length > 0;
  const unused: Problem = {
    path: "gitlabCi",
    message: "has no effect, because no application has a runner",
    ...editFix("add 'runner: true' to the application with 'use: gitlab'"),
    isWarning: true,
  };
  return [
    ...apps.flatMap((app) =>
      (["runner", "registry"] as const)
        .flatMap((key) => (app.app[key] === true ? keyProblems(app, key) : []))
        .slice(0, 1),
    ),
    ...others.map(({ path }) => ({
      path: `${path}.runner`,
      message: `expected one runner in a cluster, got a second one beside that of ${formatValue(first?.app.name)}`,
      ...removalFix(`${path}.runner`),
    })),
    ...(isUnused ? [unused] : []),
  ];
};
