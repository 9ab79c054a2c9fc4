import { editFix } from "../../../config/problems/fix";
import { isHomeOnly } from "../../../config/model/network/appAccess";
import { entryOf, factsOf, loginModeOf } from "../model/readyMadeSettings";
import { formatValue, type Problem } from "../../../config/problems/problem";
import { valueAt } from "../../../base/values";
import { appProblem, appsOf } from "./appEntries";
import type { AppEntry } from "../model/validEntries";
import {
  type Check,
  type PartialSettings,
  runsWorkloadsAtHome,
} from "../../../config/checks/common/check";
import { lanEdit } from "./lanAddress";

/** The edit that puts an application behind the login. @param login its key of that name */
function editForLogin(login: unknown, { features }: PartialSettings): string {
  if (login === false) return "remove 'login: false'";
  const hasLoginFeature = features?.some(({ key }) => key === "login");
  if (hasLoginFeature && login === undefined) return "move the application to hybrid:apps";
  return "add hybrid:login (docs/features/login.md)";
}

function problemsOf({ path, app }: AppEntry, settings: PartialSettings): readonly Problem[] {
  const entry = entryOf(app);
  if (entry === undefined) return [];
  const { title, openToStrangers } = entry;
  const facts = factsOf(app, settings);
  const missing = [...(entry.missing?.(facts) ?? [])];
  if (entry.needsHostname && facts.hostname === undefined && !facts.hasLanAddress) {
    const inLan = lanEdit(app, settings);
    missing.push({
      key: "hostname",
      expected: `the host name of ${title}, which needs its own URL`,
      edit: `add 'hostname', such as ${app.name}.example.org${inLan ? `; or, ${inLan}` : ","}`,
    });
  }
  const problems = missing.map(({ key, expected, edit }): Problem => ({
    ...appProblem(path, key, `is missing, expected ${expected}`, edit),
    cause: "missing",
  }));
  if (entry.database !== undefined && !entry.isDatabaseOptional && !facts.database) {
    const isOff = valueAt(app, "database") === false;
    problems.push(
      isOff
        ? appProblem(
            path,
            "database",
            `expected PostgreSQL, which ${title} needs, got false`,
            "remove 'database'",
          )
        : {
            path: `${path}.use`,
            message: `expected an application without a database, got ${formatValue(app.use)}; only an entry of hybrid:apps in a program with the features gets one`,
            ...editFix("move the entry to hybrid:apps, and export hybridStack() from index.ts"),
          },
    );
  }
  const isProtected = isHomeOnly(app) || loginModeOf(valueAt(app, "login")) === "proxy";
  if (openToStrangers !== undefined && facts.hostname !== undefined && !isProtected) {
    const withLogin = editForLogin(valueAt(app, "login"), settings);
    const other = loginModeOf(entry.login) === "proxy" ? withLogin : "remove 'hostname'";
    problems.push({
      path: `${path}.hostname`,
      message: `expected no public host name, got ${formatValue(facts.hostname)}; anyone could ${openToStrangers}`,
      ...editFix(
        runsWorkloadsAtHome(settings) ? `add 'access: home' at hybrid:${path}, or ${other}` : other,
      ),
    });
  }
  return problems;
}

/** Ready-made applications have the values that only their owner knows, and are closed to strangers. */
export const readyMade: Check = (settings) =>
  appsOf(settings).flatMap((entry) => problemsOf(entry, settings));
