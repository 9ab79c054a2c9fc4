import { containersOf } from "../model/containers";
import {
  fileKey,
  filesName,
  ownersName,
  rootsName,
  templatesName,
  volumeName,
} from "../model/names";
import type { App } from "../model/apps";
import { isFromVault, secretsOf } from "../model/secrets";
import { type Problem, formatValue } from "../../../config/problems/problem";
import { appProblem, completeAppsOf } from "./appEntries";
import { duplicates } from "../../../base/lists";
import type { AppEntry } from "../model/validEntries";
import type { Check } from "../../../config/checks/common/check";

const maximumNameLength = 63;

/** Volumes, files and containers of one pod. */
function namesInPod({ path, app }: AppEntry<App>): readonly Problem[] {
  const paths = {
    volumes: Object.keys(app.volumes),
    files: Object.keys(app.files),
    templates: Object.keys(app.templates ?? {}),
    secretFiles: Object.keys(app.secretFiles ?? {}),
  };
  const sameName = (key: keyof typeof paths, nameOf: (path: string) => string) =>
    duplicates(paths[key], nameOf).map(([later, earlier]) => {
      const message = `expected paths with different names, got ${formatValue(earlier)} and ${formatValue(later)}, which are both named ${formatValue(nameOf(later))}`;
      return appProblem(path, key, message, "change the path that is new");
    });
  const unusable = paths.volumes.flatMap((volume) => {
    const name = volumeName(volume);
    const isTaken = name === filesName && paths.files.length > 0;
    if (!isTaken && name !== "" && name.length <= maximumNameLength) return [];
    const message = isTaken
      ? `expected another path, got ${formatValue(volume)}, whose name the volume of 'files' has`
      : `expected a path of 1 to ${maximumNameLength} letters, digits and separators, got ${formatValue(volume)}`;
    return [appProblem(path, "volumes", message, "change the path")];
  });
  const fixed = [
    ...(app.setupScript === undefined ? [] : [`${app.name}-setup`]),
    ...(paths.templates.length === 0 ? [] : [templatesName]),
    ...(app.roots === undefined ? [] : [rootsName]),
    ...(app.user === 0 || app.createsMountParents ? [ownersName] : []),
    ...[app.extension?.proxy?.name ?? []].flat(),
  ].map((name) => ({ name, key: "" }));
  const containers = duplicates([...fixed, ...containersOf(app)], ({ name }) => name).map(
    ([{ name, key }]) => {
      const message = `expected a name that neither the application nor another container has, got ${formatValue(name)}`;
      const list = /^(containers|setup)\[/.exec(key)?.[1];
      return appProblem(
        path,
        list ?? "name",
        message,
        `rename the ${list ? "container" : "application"}`,
      );
    },
  );
  return [
    ...sameName("volumes", volumeName),
    ...unusable,
    ...sameName("files", fileKey),
    ...sameName("templates", fileKey),
    ...sameName("secretFiles", fileKey),
    ...containers,
  ];
}

/** Whether the program creates a Secret for variables. */
const hasOwnSecret = (app: App): boolean =>
  secretsOf(app).some(({ source }) => !isFromVault(source));

/** Resources whose names can equal those of an application with a longer name. */
function resourcesOf(app: App, hasBackups: boolean): readonly string[] {
  const { name, volumes } = app;
  const claims = Object.keys(volumes).map((path) => `claim ${name}-${volumeName(path)}`);
  const backup = hasBackups && claims.length > 0 ? [`network policy ${name}-backup`] : [];
  const generated = secretsOf(app).flatMap(({ variable, source }) =>
    "generate" in source ? [variable] : [],
  );
  const salt = hasOwnSecret(app) ? ["digest-salt"] : [];
  const passwords = [...generated, ...salt].map((noun) => `random text ${name}-${noun}`);
  return [...claims, ...backup, ...passwords, `network policy ${name}`];
}

/** The Secret with the values from Vault has the name of the application. */
function namesOfSecrets({ path, app }: AppEntry<App>): readonly Problem[] {
  const { name, pullSecret } = app;
  const isTaken =
    (name === "program" && hasOwnSecret(app)) || (name === "pull" && pullSecret !== undefined);
  if (!isTaken || !secretsOf(app).some(({ source }) => "vault" in source)) return [];
  const message = `expected another name, got ${formatValue(name)}; its values from Vault would overwrite its Secret ${formatValue(name)}`;
  return [
    appProblem(
      path,
      "name",
      message,
      "use {config: <key>} in place of {vault: <key>}, or rename the application if it is new,",
    ),
  ];
}

/** Volume backups add the network policy `backup` and the CronJobs `backup` and `restore` to a namespace. */
function namesOfBackups({ path, app }: AppEntry<App>): readonly Problem[] {
  const { name, schedule, volumes, skipBackup = [] } = app;
  const isTaken = name === "backup" || (name === "restore" && schedule !== undefined);
  if (!isTaken || Object.keys(volumes).every((volume) => skipBackup.includes(volume))) return [];
  const message = `expected another name, got ${formatValue(name)}, which the backups of its volumes use`;
  return [
    appProblem(
      path,
      "name",
      message,
      "list its volumes in 'skipBackup', or rename the application if it is new,",
    ),
  ];
}

/** Rejects settings that would give two objects one name. */
export const appNames: Check = (settings) => {
  const entries = completeAppsOf(settings);
  const resources = entries.flatMap((entry) =>
    resourcesOf(entry.app, settings.appBackups !== undefined).map((resource) => ({
      ...entry,
      resource,
    })),
  );
  const shared = duplicates(resources, ({ resource }) => resource)
    .filter(([later, earlier]) => later.app.name !== earlier.app.name)
    .map(([{ path, app, resource }, earlier]) => {
      const message = `expected another name, got ${formatValue(app.name)}; hybrid:${earlier.path} has the ${resource} too`;
      return appProblem(path, "name", message, "rename the application that is new");
    });
  const ofBackups = settings.appBackups === undefined ? [] : entries.flatMap(namesOfBackups);
  return [
    ...entries.flatMap(namesInPod),
    ...entries.flatMap(namesOfSecrets),
    ...shared,
    ...ofBackups,
  ];
};
