import { backupChange } from "../../../config/deployed/changes/backupChanges";
import type { JsonObject } from "../../../base/json";
import type { CoreSettings } from "../../../config/sections/settings";
import type { Postgres } from "./schema";

/** Warns of backups that end, that move, or that are kept for a shorter time. */
export const postgresConsequences = (
  { backup }: Postgres,
  _core: CoreSettings,
  resources: JsonObject,
): readonly string[] =>
  backupChange(
    {
      path: "postgres.backup",
      wanted: backup,
      jobs: /:feature:postgres\$.*:CronJob::/,
      afterMove:
        "the deployment takes a base backup there. Until then, no new moment can be restored",
      retention: /nretention=(\d+)d/,
    },
    resources,
  );
