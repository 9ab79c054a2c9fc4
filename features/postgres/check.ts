import { removalFix, textFix } from "../../config/fix";
import { topologyOf } from "../../config/planning/topology";
import { formatValue, type Problem } from "../../config/problem";
import type { CoreSettings } from "../../config/schema";
import type { ValidParts } from "../../config/validParts";
import { type Database, appDatabases, majorVersionOf } from "./databases";
import type { Postgres } from "./schema";

const instanceKeys = ["image", "libraries", "memoryMiB", "sizeGiB"] as const;
const oldestMajorVersion = 14;

const sharedProblems = (database: Database): readonly Problem[] =>
  instanceKeys
    .filter((key) => database[key] !== undefined)
    .map((key) => ({
      path: `${database.path}.${key}`,
      message: `has no effect in the shared cluster; it needs 'site: home' beside it`,
      ...removalFix(`${database.path}.${key}`),
    }));

function instanceProblems({ path, image }: Database, hasHome: boolean): readonly Problem[] {
  const problems: Problem[] = [];
  if (!hasHome) {
    const message = `expected a home node that runs workloads, got none; without this key, the database is in the shared cluster`;
    problems.push({ path: `${path}.site`, message, ...removalFix(`${path}.site`) });
  }
  if (image !== undefined && (majorVersionOf(image) ?? 0) < oldestMajorVersion) {
    problems.push({
      path: `${path}.image`,
      message: `expected a tag that begins with a version of PostgreSQL from ${oldestMajorVersion} on, got ${formatValue(image)}`,
      ...textFix("use an image for CloudNativePG (docs/postgres.md#an-instance-at-home)"),
    });
  }
  return problems;
}

export function checkPostgres(
  _: ValidParts<Postgres>,
  core: ValidParts<CoreSettings>,
): readonly Problem[] {
  const hasHome = core.nodes === undefined || topologyOf(core).bulkSite === "home";
  return appDatabases(core).flatMap((database) =>
    database.site === undefined ? sharedProblems(database) : instanceProblems(database, hasHome),
  );
}
