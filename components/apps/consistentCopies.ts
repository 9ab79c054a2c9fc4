import type * as k8s from "@pulumi/kubernetes";
import { images } from "../../catalog/images";
import { isStopped } from "../../config/model/apps/stopped";
import {
  type DatabaseServer,
  copiedServersOf,
  withBackupUser,
} from "../../config/model/backups/databaseServers";
import { volumeOf } from "../../config/model/backups/volumeOf";
import { scriptFile } from "../../config/base/kubernetes/scriptFile";
import type { App } from "../../config/model/apps/apps";
import { visibleVariables, withReferenced } from "../../config/model/apps/variables";
import { copyDirectory, volumeDirectory } from "../backup/snapshotScripts";
import { environment } from "./container";
import { copyService, hostVariable, variablesInScript } from "./copyAccess";
import { escapeDollars } from "./expansion";
import { appVolumes, filledVolume, volumeMounts } from "./mounts";
import { pullSecret } from "../workloads/appNames";
import { volumeName } from "../../config/model/apps/names";
import { templateStep } from "./templates";

/*
 * Files that a running program keeps writing are copied by that program's own means before restic reads the volumes.
 * A copy is `<copyDirectory>/<id>/<name of the original>`, and has the line `<id> <path of the original>` in the file
 * `index`. If a copy fails, the file `failed` names it, and the backup has the original.
 */

type Container = k8s.types.input.core.v1.Container;
type Mount = k8s.types.input.core.v1.VolumeMount;

/** Arguments: for each pattern, the mount point of its volume and the pattern below it. */
const sqliteProgram = `
import contextlib, glob, os, shutil, sqlite3, sys, urllib.parse

def copy(path, target):
    with contextlib.closing(sqlite3.connect(f"file:{urllib.parse.quote(os.fsencode(path))}?mode=ro", 60, uri=True)) as source:
        # Takes the read lock, for which backup() would wait without a limit.
        source.execute("BEGIN")
        source.execute("SELECT count(*) FROM sqlite_master").fetchone()
        with contextlib.closing(sqlite3.connect(target)) as copied:
            source.backup(copied)
    status = os.stat(path)
    with contextlib.suppress(PermissionError):
        os.chown(target, status.st_uid, status.st_gid)
    os.chmod(target, status.st_mode & 0o777 | 0o400)

def is_database(path):
    if "\\n" in path or os.path.islink(path) or not os.path.isfile(path):
        return False
    with open(path, "rb") as file:
        return file.read(16) == b"SQLite format 3\\0"

def note(name, line):
    with open(f"${copyDirectory}/{name}", "ab") as file:
        file.write(os.fsencode(line + "\\n"))

paths = {
    os.path.join(volume, found)
    for volume, pattern in zip(sys.argv[1::2], sys.argv[2::2])
    for found in glob.glob(pattern, root_dir=volume, recursive=True, include_hidden=True)
}
for number, path in enumerate(sorted(paths)):
    directory = f"${copyDirectory}/sqlite-{number}"
    try:
        # The original would be behind a link, and so elsewhere in the backup.
        if os.path.realpath(path) == path and is_database(path):
            os.mkdir(directory)
            copy(path, os.path.join(directory, os.path.basename(path)))
            note("index", f"sqlite-{number} {path}")
    except (OSError, sqlite3.Error) as error:
        shutil.rmtree(directory, ignore_errors=True)
        note("failed", f"{path}: {error}")
`;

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

/**
 * The parts of a backup's pod that copy `sqlite`, `backupCopies` and the data of database servers. Undefined if there is
 * nothing to copy: the files of a stopped application are consistent.
 *
 * @param paths of the volumes that have a backup
 */
export function copySteps(
  app: App,
  paths: readonly string[],
  common: Pick<Container, "resources" | "securityContext">,
  temporary: Mount,
) {
  const located = (file: string) => {
    const volume = volumeOf(file, app.volumes);
    if (volume === undefined || !paths.includes(volume)) return [];
    const claim = volumeName(volume);
    return [{ claim, root: `${volumeDirectory}/${claim}`, below: file.slice(volume.length + 1) }];
  };
  // No claim has two hyphens in a row.
  const mount = { name: "consistent--copies", mountPath: copyDirectory };
  // In a pod that is root for a server's sake, the other copies still belong to the application.
  const asApp = withBackupUser(app).user !== app.user && {
    securityContext: {
      ...(common.securityContext as object),
      runAsUser: app.user,
      runAsGroup: app.user,
    },
  };
  const databases = (app.sqlite ?? []).flatMap(located);
  const sqlite: Container = {
    name: "sqlite",
    image: images.python,
    command: ["python3", "-I", "-c", sqliteProgram],
    args: databases.flatMap(({ root, below }) => [root, escapeDollars(below)]),
    ...common,
    ...asApp,
    // A reader of SQLite writes to the shared memory file.
    volumeMounts: [
      temporary,
      mount,
      ...new Map(
        databases.map(({ claim, root }) => [claim, { name: claim, mountPath: root }]),
      ).values(),
    ],
  };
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
        mount,
        ...paths.map((path) => ({ name: volumeName(path), mountPath: path })),
      ],
    })),
  );
  const servers = copiedServersOf(app).map((server, index) => ({
    ...serverStep(app, server, `server-${index}`, [temporary, mount]),
    ...common,
  }));
  const files = servers.flatMap((step) => step.volumeMounts.map(({ name }) => name));
  const templates = files.includes(filledVolume) ? templateStep(app) : undefined;
  const initContainers = [
    ...(templates?.containers ?? []),
    ...(databases.length > 0 ? [sqlite] : []),
    ...scripts,
    ...servers,
  ];
  if (initContainers.length === 0 || isStopped(app)) return undefined;
  const pulls = scripts.length + servers.length > 0 &&
    app.pullSecret && { imagePullSecrets: [{ name: pullSecret }] };
  const volume = { name: mount.name, emptyDir: {} };
  const volumes = [
    volume,
    ...(templates?.volumes ?? []),
    ...appVolumes(app).filter(
      (volume) => !volume.persistentVolumeClaim && files.includes(volume.name),
    ),
  ];
  return { pod: { initContainers, ...pulls }, mount, volume, volumes };
}
