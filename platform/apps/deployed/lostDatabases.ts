import { isDeepStrictEqual } from "node:util";
import { FixableError } from "../../../base/fixableError";
import type { Json } from "../../../base/json";
import { withoutEmptyValues } from "../../../base/kubernetes/emptyValues";
import type {
  ConfigMap,
  Container,
  Deployment,
  Pod,
  PodSpec,
} from "../../../base/kubernetes/kinds/builtIn";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { filesName, templatesName } from "../model/names";
import { lostPlaceIn } from "../../backups/model/dataPlace";
import {
  dumpCommands,
  dumpPage,
  dumpSteps,
  type LostDatabase,
  titleOfDatabase,
} from "../../backups/model/dumpSteps";

/*
 * The deployed databases whose data is on no volume. Their pods are read, because the stack file may already have the
 * fix. The owner's confirmation of a dump is on the pod, so it allows no restart of a later pod.
 */

/** `hybrid app dump-saved` sets it to the time of the confirmation. */
export const dumpAnnotation = "hybrid.cluster/dump-confirmed";

/** An older dump lacks too many writes. */
const confirmationMilliseconds = 3_600_000;

export const appLabel = "app.kubernetes.io/name";

/** The end of the types in the URN of an application's Deployment. */
export const appDeploymentType = `${resourceType.app}$kubernetes:apps/v1:Deployment`;

export interface RunningDatabase extends LostDatabase {
  readonly pod: string;
  readonly node: string;
  readonly isConfirmed: boolean;
}

/** What a command or a deployment is about to restart or to stop. */
export interface Restarts {
  readonly apps?: readonly string[];
  readonly nodes?: readonly string[];
}

export const isAmong =
  ({ apps = [], nodes = [] }: Restarts) =>
  ({ app, node }: RunningDatabase): boolean =>
    apps.includes(app) || nodes.includes(node);

/** The containers that run as long as their pod. */
const lastingContainers = ({ containers, initContainers }: PodSpec): readonly Container[] => [
  ...(containers ?? []),
  ...(initContainers ?? []).filter(({ restartPolicy }) => restartPolicy === "Always"),
];

/** @param configMaps of the application. Its files can name another data directory */
export function lostDatabasesIn(
  app: string,
  spec: PodSpec,
  configMaps: readonly ConfigMap[] = [],
): readonly LostDatabase[] {
  const files = configMaps
    .filter(({ metadata }) => [filesName, templatesName].includes(metadata?.name ?? ""))
    .map(({ data }) => data);
  return lastingContainers(spec).flatMap(({ name, image, command, args, env, volumeMounts }) => {
    const place = lostPlaceIn({
      image: image ?? "",
      command: [...(command ?? [])],
      args: [...(args ?? [])],
      env: Object.fromEntries((env ?? []).map((one) => [one.name ?? "", one.value ?? ""])),
      settings: [command, args, env, files],
      mounts: (volumeMounts ?? [])
        .filter(({ readOnly, mountPath }) => readOnly !== true && !mountPath?.startsWith("/dev/"))
        .map(({ mountPath }) => ({ target: mountPath ?? "" })),
    });
    return place ? { ...place, app, container: name ?? "", image: image ?? "" } : [];
  });
}

/** A container that does not run has already lost its data. Other pods than those of applications give none. */
export function runningDatabasesIn(
  { metadata, spec, status }: Pod,
  configMaps: readonly ConfigMap[] = [],
): readonly RunningDatabase[] {
  const app = metadata?.namespace ?? "";
  const isOfJob = (spec?.restartPolicy ?? "Always") !== "Always";
  if (metadata?.labels?.[appLabel] !== app || isOfJob || metadata.deletionTimestamp) return [];
  const running = [...(status?.containerStatuses ?? []), ...(status?.initContainerStatuses ?? [])]
    .filter(({ state }) => state?.running)
    .map(({ name }) => name);
  const age = Date.now() - Date.parse(metadata.annotations?.[dumpAnnotation] ?? "");
  return lostDatabasesIn(app, spec ?? {}, configMaps)
    .filter(({ container }) => running.includes(container))
    .map((database) => ({
      ...database,
      pod: metadata.name ?? "",
      node: spec?.nodeName ?? "",
      // The clock of the confirming machine can be ahead.
      isConfirmed: Math.abs(age) < confirmationMilliseconds,
    }));
}

/** Whether a change of a Deployment ends one of its pods. @param next undefined for its deletion */
export function endsPods(old: Deployment, next: Deployment | undefined): boolean {
  const templateOf = ({ spec }: Deployment): Json =>
    withoutEmptyValues(spec?.template ?? {}) as Json;
  if (next === undefined || (next.spec?.replicas ?? 1) < (old.spec?.replicas ?? 1)) return true;
  return !isDeepStrictEqual(templateOf(old), templateOf(next));
}

/** For a restore or a repair, which goes on. */
export const lossLines = (
  databases: readonly RunningDatabase[],
  stack: string,
): readonly string[] =>
  databases
    .filter(({ isConfirmed }) => !isConfirmed)
    .flatMap((database) => [
      `${titleOfDatabase(database)} is on no volume, so a restart of its pod loses it. To save it (${dumpPage}):`,
      `  ${dumpCommands(database, stack).save}`,
    ]);

/**
 * @param actor what would end the pods: `the upgrade`
 * @throws FixableError unless the owner has confirmed a dump of each database
 */
export function requireConfirmedDumps(
  databases: readonly RunningDatabase[],
  actor: string,
  stack: string,
): void {
  const unconfirmed = databases.filter(({ isConfirmed }) => !isConfirmed);
  if (unconfirmed.length === 0) return;
  const titles = new Set(unconfirmed.map(titleOfDatabase));
  const steps = new Set(
    unconfirmed.map((database) => dumpSteps(database, "repeat this command", stack).join("\n  ")),
  );
  throw new FixableError(
    `${actor} would lose ${[...titles].join(" and ")}: the data is on no volume, and no dump is confirmed`,
    `save the data first. If you do not need it, skip steps 1 and 4. --yes does not replace step 2.\n  ${[...steps].join("\n  ")}`,
  );
}
