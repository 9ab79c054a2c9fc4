import type * as k8s from "@pulumi/kubernetes";
import { isStopped } from "../model/stopped";
import {
  type DatabaseServer,
  copiedServersOf,
  databaseServersOf,
  withBackupUser,
} from "../../backups/model/databaseServers";
import { volumeOf } from "../../backups/model/volumeOf";
import { scriptFile } from "../../../base/kubernetes/scriptFile";
import type { App } from "../model/apps";
import { visibleVariables, withReferenced } from "../model/variables";
import { copyDirectory, volumeDirectory } from "../../backups/components/snapshotScripts";
import { copyMount, copyVolume, sqliteStep } from "../../backups/components/sqliteCopies";
import { environment } from "./container";
import { copyService, hostVariable, variablesInScript } from "./copyAccess";
import { escapeDollars } from "./expansion";
import { appVolumes, filledVolume, volumeMounts } from "./mounts";
import { pullSecret } from "./appNames";
import { volumeName } from "../model/names";
import { templateStep } from "./templates";

/*
 * Files that a running program keeps writing are copied by that program's own means before restic reads the volumes.
 * A copy is `<copyDirectory>/<id>/<name of the original>`, and has the line `<id> <path of the original>` in the file
 * `index`. If a copy fails, the file `failed` names it, and the backup has the original.
 */

type Container = k8s.types.input.core.v1.Container;
type Mount = k8s.types.input.core.v1.VolumeMount;

/** Ends a script or a client that hangs, which would otherwise hold back all later backups of the application. */
const copyLimitSeconds = 23 * 3_600;

/** Arguments: id, path of the original in the backup, script. A script that writes no copy leaves the original. */
const scriptRunner = `
mkdir -m 777 "${copyDirectory}/$1"
export COPY="${copyDirectory}/$1/\${2##*/}"
limit=
! command -v timeout >/dev/null || limit="timeout -s KILL ${copyLimitSeconds}"
if $limit /bin/sh -ec "$3" >/tmp/copy.log 2>&1; then
  [ ! -e "$COPY" ] || printf '%s %s\\n' "$1" "$2" >>${copyDirectory}/index
else
  [ $? != 137 ] || echo "killed: it ran for ${copyLimitSeconds / 3_600} hours, or out of memory" >>/tmp/copy.log
  rm -rf "$COPY"
  { printf '%s:\\n' "$2"; tail -n 5 /tmp/copy.log; } >>${copyDirectory}/failed
fi
`;

const hostOf = (app: App): string => `${copyService(app)}.${app.name}`;

/** Runs databaseCopy.sh with the server's image, the variables of its login, and the files that they name. */
function serverStep(app: App, server: DatabaseServer, id: string, mounts: readonly Mount[]) {
  const { container, engine, port, login, places, needsData } = server;
  const env = environment(withReferenced(login, visibleVariables(app, container)));
  const rootOf = (volume: string): string => `${volumeDirectory}/${volumeName(volume)}`;
  const directories = places.map(({ path, volume }) => rootOf(volume) + path.slice(volume.length));
  const script = scriptFile(__dirname, "databaseCopy.sh", {
    COPIES: copyDirectory,
    LIMIT_SECONDS: copyLimitSeconds,
    NEEDS_DATA: String(needsData),
  });
  return {
    name: id,
    image: container.image,
    command: ["/bin/sh", "-c", script, "sh"],
    args: [id, engine, hostOf(app), String(port), ...directories],
    env,
    volumeMounts: [
      ...mounts,
      ...[...new Set(places.map(({ volume }) => volume))].map((volume) => ({
        name: volumeName(volume),
        mountPath: rootOf(volume),
        readOnly: true,
      })),
      ...volumeMounts(app, container).filter(
        ({ mountPath, readOnly }) => readOnly && env.some(({ value }) => value === mountPath),
      ),
    ],
  };
}

/** The variables of the application that a script of `backupCopies` names. */
function scriptVariables(app: App, script: string): Pick<Container, "env"> {
  const visible = [...visibleVariables(app), { name: hostVariable, value: hostOf(app) }];
  const env = environment(withReferenced(variablesInScript(script), visible));
  return env.length > 0 ? { env } : {};
}

/** Beside a database server, `copyDatabases` is about that server alone. */
const copiesSqlite = (app: App): boolean =>
  app.copyDatabases !== false || databaseServersOf(app).length > 0;

/**
 * The parts of a backup's pod that copy `backupCopies`, the data of database servers, and SQLite databases. Undefined
 * if there is nothing to copy: the files of a stopped application are consistent.
 *
 * @param paths of the volumes that have a backup
 */
export function copySteps(
  app: App,
  paths: readonly string[],
  common: Pick<Container, "resources" | "securityContext">,
  temporary: { readonly name: string; readonly mountPath: string },
) {
  const located = (file: string) => {
    const volume = volumeOf(file, app.volumes);
    if (volume === undefined || !paths.includes(volume)) return [];
    const claim = volumeName(volume);
    return [{ root: `${volumeDirectory}/${claim}`, below: file.slice(volume.length + 1) }];
  };
  // In a pod that is root for a server's sake, the other copies still belong to the application.
  const asApp = withBackupUser(app).user !== app.user && {
    securityContext: {
      ...(common.securityContext as object),
      runAsUser: app.user,
      runAsGroup: app.user,
    },
  };
  const claims = paths
    .map(volumeName)
    .map((name) => ({ name, mountPath: `${volumeDirectory}/${name}` }));
  const sqlite: Container[] = copiesSqlite(app)
    ? [{ ...sqliteStep(temporary, claims), ...common }]
    : [];
  const scripts = Object.entries(app.backupCopies ?? {}).flatMap(([file, script], index) =>
    located(file).map(({ root, below }): Container => ({
      name: `copy-${index}`,
      image: app.image,
      command: ["/bin/sh", "-c", scriptRunner, "sh"],
      args: [`copy-${index}`, `${root}/${below}`, script].map((text) => escapeDollars(text)),
      ...scriptVariables(app, script),
      ...common,
      ...asApp,
      volumeMounts: [
        ...(paths.includes("/tmp") ? [] : [temporary]),
        copyMount,
        ...paths.map((path) => ({ name: volumeName(path), mountPath: path })),
      ],
    })),
  );
  const servers = copiedServersOf(app).map((server, index) => ({
    ...serverStep(app, server, `server-${index}`, [temporary, copyMount]),
    ...common,
  }));
  const files = servers.flatMap((step) => step.volumeMounts.map(({ name }) => name));
  const templates = files.includes(filledVolume) ? templateStep(app) : undefined;
  const initContainers = [...(templates?.containers ?? []), ...scripts, ...servers, ...sqlite];
  if (initContainers.length === 0 || isStopped(app)) return undefined;
  const pulls = scripts.length + servers.length > 0 &&
    app.pullSecret && { imagePullSecrets: [{ name: pullSecret }] };
  const volumes = [
    copyVolume,
    ...(templates?.volumes ?? []),
    ...appVolumes(app).filter(
      (volume) => !volume.persistentVolumeClaim && files.includes(volume.name),
    ),
  ];
  return { pod: { initContainers, ...pulls }, mount: copyMount, volumes };
}
