import { resolvedAppsOf } from "../../apps/model/resolved";
import { editFix, removalFix, settingFix } from "../../../config/problems/fix";
import { topologyOf } from "../../../config/model/nodes/topology";
import type { Problem } from "../../../config/problems/problem";
import type { CoreSettings } from "../../../config/sections/settings";
import type { ValidParts } from "../../../config/sections/values/validParts";
import { highestLimit } from "./connections";
import { type Database, appDatabases } from "./databases";
import { contentProblems, imageProblems } from "./imageChecks";
import { type DatabaseKey, instanceKeys, type Postgres } from "./schema";

const sharedProblems = (database: Database): readonly Problem[] =>
  instanceKeys
    .filter((key) => database[key] !== undefined)
    .map((key) => ({
      path: `${database.path}.${key}`,
      message: `has no effect in the shared cluster; it needs 'site: home' beside it`,
      ...removalFix(`${database.path}.${key}`),
    }));

const homeProblem = ({ path }: Database): Problem => ({
  path: `${path}.site`,
  message: `expected a home node that runs workloads, got none; without this key, the database is in the shared cluster`,
  ...removalFix(`${path}.site`),
});

function connectionProblems(
  { path, connections = 0 }: Database,
  { maxConnections = Infinity }: ValidParts<Postgres>,
): readonly Problem[] {
  const highest = highestLimit(maxConnections);
  if (connections <= highest) return [];
  return [
    {
      path: `${path}.connections`,
      message: `expected at most ${highest}, because hybrid:postgres.maxConnections is ${maxConnections}, got ${connections}`,
      ...settingFix(`${path}.connections`, highest),
    },
  ];
}

/** An application at home whose owner has not chosen between an instance there and the primary on a VPS. */
function distantDatabases(core: ValidParts<CoreSettings>): readonly Problem[] {
  const { core: primary, bulkSite } = topologyOf(core);
  if (primary === bulkSite) return [];
  return resolvedAppsOf<DatabaseKey>(core).flatMap(({ path, app }): readonly Problem[] => {
    const { name, site, database = false } = app;
    if (site !== "home" || database === false) return [];
    if (database !== "postgres" && database.site !== undefined) return [];
    return [
      {
        path: `${path}.database`,
        message: `'${name}' runs at home, and its database on a VPS: each query crosses the internet. A deployed database moves only by a copy (docs/applications/data.md#move-a-database)`,
        ...editFix(
          `give 'database' the key 'site' at hybrid:${path}: {site: home} for a new application, or {site: shared} to leave it there`,
        ),
        isWarning: true,
      },
    ];
  });
}

const upgradeWarning: Problem = {
  path: "postgres.majorUpgrade",
  message: "allows a major upgrade of every cluster; it is needed for one run only",
  ...removalFix("postgres.majorUpgrade"),
  isWarning: true,
};

export function checkPostgres(
  own: ValidParts<Postgres>,
  core: ValidParts<CoreSettings>,
): readonly Problem[] {
  const hasHome = core.nodes === undefined || topologyOf(core).bulkSite === "home";
  return [
    ...imageProblems("postgres", own.image),
    ...(own.majorUpgrade ? [upgradeWarning] : []),
    ...appDatabases(core).flatMap((database) => connectionProblems(database, own)),
    ...appDatabases(core).flatMap((database) =>
      database.site === undefined
        ? [...sharedProblems(database), ...contentProblems(database, own.image)]
        : [
            ...(hasHome ? [] : [homeProblem(database)]),
            ...imageProblems(database.path, database.image),
            ...contentProblems(database, database.image),
          ],
    ),
    ...distantDatabases(core),
  ];
}
