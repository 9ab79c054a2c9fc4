// @lazyImports
import type { Feature } from "../../plans/feature";
import { lazy } from "../../plans/lazy";
import { withBackup } from "./backups";
import { barmanCloud, cloudNativePg } from "./chart";
import { checkPostgres } from "./check";
import { postgresConsequences } from "./consequences";
import { connectApp, planPostgres } from "./plan";
import { databaseKeyOf } from "./readyMade";
import {
  type DatabaseKey,
  databaseSchema,
  type Postgres,
  postgresSchema,
  refusals,
} from "./schema";

const inPlace = { kind: "in place" } as const;
const restarts = { ...inPlace, note: "The instances restart." };
const newArchive = {
  ...inPlace,
  note: "`hybrid up` takes a base backup. Existing backups stay in the old place.",
};

/** CloudNativePG, with a database for each application or feature that asks for one. */
export const postgres: Feature<Postgres, DatabaseKey> = {
  title: "PostgreSQL",
  schema: postgresSchema,
  example: "backup:\n  bucket: hybrid-backups\n  endpoint: https://s3.example.net\n",
  charts: [cloudNativePg, barmanCloud],
  role: "implied provider",
  appKeys: { database: databaseSchema },
  readyMadeKeys: lazy(() => databaseKeyOf),
  changes: {
    "postgres.memoryMiB": restarts,
    "postgres.image": { ...restarts, refusal: refusals.image },
    "postgres.majorUpgrade": { ...inPlace, note: "With Authentik, the shared cluster restarts." },
    "postgres.maxConnections": restarts,
    "postgres.backup.bucket": newArchive,
    "postgres.backup.endpoint": newArchive,
    "postgres.backup.prefix": newArchive,
    "postgres.backup.region": inPlace,
    "postgres.backup.caFile": inPlace,
    "postgres.backup.ca": inPlace,
    "postgres.backup.cron": inPlace,
    "postgres.backup.retentionDays": inPlace,
    "apps[].database.extensions": { kind: "in place", note: "A removed extension stays." },
    "apps[].database.connections": inPlace,
    "apps[].database.libraries": restarts,
    "apps[].database.memoryMiB": restarts,
    "apps[].database.site": { kind: "refused", refusal: refusals.site },
    "apps[].database.locale": { kind: "refused", refusal: refusals.locale },
    "apps[].database.image": { ...restarts, refusal: refusals.image },
    "apps[].database.sizeGiB": { kind: "in place", refusal: refusals.sizeGiB },
  },
  check: lazy(() => checkPostgres),
  withDefaults: lazy(() => withBackup),
  plan: lazy(() => planPostgres),
  consequences: lazy(() => postgresConsequences),
  extendApp: lazy(() => connectApp),
};
