import {
  fetchOldScript,
  listOldScript,
  oldPasswordVariable,
} from "../../../components/backup/scripts";
import { ApiError } from "../../../components/kubernetes/connection";
import { FixableError } from "../../../config/base/fixableError";
import { type Json, type JsonObject, objectsAt, textAt } from "../../../config/base/json";
import type { CronJob } from "../../../config/base/kubernetes/kinds/builtIn";
import { messageOf } from "../../../config/base/messageOf";
import type { Application } from "../../stack/cluster/application";
import { variablesOfCronJob } from "../../stack/cluster/cronJob";
import { runBesideServer, serverTemplate } from "./jobs";
import { maintenanceCronJob } from "./maintenance";

/* The repositories of 0.2.0 and 0.3.0 share one password, so only jobs beside the backup server read them. */

const fix =
  "check the bucket of hybrid:appBackups, hybrid:backupAccessKeyId and hybrid:backupSecretKey";

const readsOldRepositories = (template: CronJob | undefined): boolean =>
  variablesOfCronJob(template).some(({ name }) => name === oldPasswordVariable);

/** A user who may only use the application's namespace gets none. */
async function oldSnapshots(app: Application): Promise<readonly JsonObject[]> {
  try {
    const template = await maintenanceCronJob(app.cluster);
    if (template === undefined || !readsOldRepositories(template)) return [];
    const [line = "{}"] = await runBesideServer(app, {
      title: "listing the backups of earlier releases",
      fix,
      template,
      script: listOldScript,
      results: /^\{"repository"/,
    });
    const listed = JSON.parse(line) as Json;
    const error = textAt(listed, "error");
    if (error === "") return objectsAt(listed, "snapshots");
    throw new FixableError(`the backups of earlier releases are not readable: ${error}`, fix);
  } catch (error) {
    if (error instanceof ApiError && error.status === 403) return [];
    throw error;
  }
}

/** The id that a snapshot shares with its copies. */
const originOf = (snapshot: JsonObject): string =>
  textAt(snapshot, "original") || textAt(snapshot, "id");

/**
 * restic's JSON of the snapshots of an application, with those of its old repository that have no copy yet. These have
 * `isOld: true`.
 */
export async function withOldSnapshots(
  app: Application,
  listOwn: () => Promise<readonly JsonObject[]>,
): Promise<readonly JsonObject[]> {
  // Not `all`: each must have deleted its Job before an error ends the command.
  const [own, old] = await Promise.allSettled([listOwn(), oldSnapshots(app)]);
  if (own.status === "rejected") throw own.reason;
  if (old.status === "rejected") {
    // The failure holds back no restore of a newer backup.
    if (own.value.length === 0 || app.interruption.aborted) throw old.reason;
    app.log(`  ${messageOf(old.reason)}`);
    return own.value;
  }
  const copied = new Set(own.value.map(originOf));
  return [
    ...own.value,
    ...old.value
      .filter((snapshot) => !copied.has(originOf(snapshot)))
      .map((snapshot) => ({ ...snapshot, isOld: true })),
  ];
}

/** Copies a snapshot into the application's repository. @returns the id of the copy */
export async function fetchOldSnapshot(app: Application, id: string): Promise<string> {
  const [copy = ""] = await runBesideServer(app, {
    title: "copying the backup of an earlier release",
    fix: `choose another --at from 'hybrid app backups ${app.name}', or ${fix}`,
    template: await serverTemplate(app),
    script: fetchOldScript,
    variables: { SNAPSHOT: id },
    results: /^[0-9a-f]{64}$/,
  });
  return copy;
}
