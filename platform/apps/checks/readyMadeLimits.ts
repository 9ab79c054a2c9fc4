import { appFinding } from "../../../config/problems/finding";
import type { EntryFacts, EntrySettings, Limits } from "../../readyMade/entry";
import { isWithin } from "../../readyMade/foreignFiles";
import type { App, ResolvedApp } from "../model/app";
import { imageNameOf, repositoryOf } from "../images/imageName";
import { isFileKey, pathKeys, pathsOf } from "../model/paths";
import { entryOf, factsOf } from "../model/readyMadeSettings";
import { formatValue, type Problem } from "../../../config/problems/problem";
import { appProblem, completeAppsOf } from "./appEntries";
import type { Check, PartialSettings } from "../../../config/checks/common/check";

/** A ready-made application with the overrides of its owner. */
interface Subject {
  readonly app: App;
  /** The settings of the catalogue, without the overrides. */
  readonly defaults: EntrySettings;
  readonly facts: EntryFacts;
  readonly limits: Limits;
}

/** An override that the image cannot take. */
interface Unsupported {
  readonly key: string;
  readonly got: string;
  readonly reason: string;
  readonly edit: string;
  /** The part of the application that a finding names. Without it, the override only gets a warning. */
  readonly refused?: string;
}

const limitedKeys = ["user", "env", "secrets", ...pathKeys];

/** The variables from which images take their user. */
const userVariables = "PUID|USERMAP_UID";

const removeUser = "remove 'user'";

/** Whether a pattern of `Limits` matches a whole text, or the name in `<name>=<value>`. */
const matches = (text: string, pattern: string | undefined): boolean =>
  pattern !== undefined && RegExp(`^(${pattern})(=|$)`, "s").test(text);

const reasonIn = (reasons: Limits["files"], text: string): string | undefined =>
  Object.entries(reasons ?? {}).find(([pattern]) => matches(text, pattern))?.[1];

/** Whether a text at any depth of a value contains a part. */
function containsText(value: unknown, part: string): boolean {
  if (typeof value === "string") return value.includes(part);
  if (typeof value !== "object" || value === null) return false;
  return Object.values(value).some((below) => containsText(below, part));
}

const survivesRestart = (app: App, directory: string): boolean =>
  Object.keys({ ...app.volumes, ...app.shared }).some((mount) => isWithin(directory, mount));

/** The directories for its data that the owner names in variables. */
const namedDataDirectories = ({ app, facts, limits }: Subject): readonly string[] =>
  facts.variables
    .filter((name) => matches(name, limits.data))
    .map((name) => String(app.env[name]).replace(/\/$/, ""));

/** The entry's own steps call its default port, also if the owner sets `port`. */
function requiredPort({ app, defaults }: Subject): unknown {
  const callsDefaultPort = containsText(defaults, `127.0.0.1:${Number(defaults["port"])}`);
  return callsDefaultPort ? defaults["port"] : app.port;
}

function unsupportedUser({ app, defaults, limits }: Subject): readonly Unsupported[] {
  const reason = app.user === 0 ? limits.root : limits.user;
  if (app.user === defaults["user"] || reason === undefined) return [];
  const found = { key: "user", got: `user ${app.user}`, reason, edit: removeUser };
  const needsRoot = defaults["user"] === 0;
  return [needsRoot ? { ...found, refused: found.got } : found];
}

/** As root, some images change the owner of all files in their directories. */
function chownedShares(subject: Subject): readonly Unsupported[] {
  const { app, limits } = subject;
  if (app.user !== 0 || limits.chownedAsRoot === undefined) return [];
  const chowned = [...limits.chownedAsRoot, ...namedDataDirectories(subject)];
  const overlapsChowned = (path: string): boolean =>
    chowned.some((directory) => isWithin(directory, path) || isWithin(path, directory));
  return Object.keys(app.shared ?? {})
    .filter(overlapsChowned)
    .map((path) => ({
      key: "user",
      got: "user 0",
      reason: `it would change the owner of the shared files in ${path}`,
      edit: removeUser,
      refused: path,
    }));
}

function unsupportedVariable(subject: Subject, name: string): readonly Unsupported[] {
  const { app, limits } = subject;
  const key = name in app.env ? "env" : "secrets";
  const value = String(app.env[name] ?? "");
  const assignment = `${name}=${value}`;
  const edit = `remove ${name} from '${key}'`;
  const found: Unsupported[] = [];

  const refusal = reasonIn(limits.refusedVariables, assignment);
  if (refusal !== undefined) {
    found.push({ key, got: assignment, reason: refusal, edit, refused: name });
  }

  const warning = reasonIn(limits.variables, assignment);
  if (warning !== undefined) found.push({ key, got: name, reason: warning, edit });

  const namesDataDirectory = matches(name, limits.data) && value.startsWith("/");
  if (namesDataDirectory && !survivesRestart(app, value)) {
    found.push({
      key,
      got: `${name} ${formatValue(value)}`,
      reason: "that path is in no volume, so a restart loses its files",
      edit: `name a path in a volume, or ${edit}`,
    });
  }

  if (!/^\d+$/.test(value)) return found;

  const port = requiredPort(subject);
  if (matches(name, limits.port) && Number(value) !== port) {
    const reason = `it must listen on port ${Number(port)}`;
    found.push({ key, got: assignment, reason, edit: `${edit}, and any 'port'` });
  }

  // Only root can switch to the user of the variable.
  const namesOtherUser = matches(name, userVariables) && Number(value) !== app.user;
  if (namesOtherUser && app.user !== 0) {
    found.push({ key, got: assignment, reason: "only the key 'user' sets its user", edit });
  }
  return found;
}

const unsupportedMounts = ({ app, limits }: Subject): readonly Unsupported[] =>
  pathsOf(app).flatMap(({ key, path }) => {
    const reasons = isFileKey(key) ? { ...limits.mounts, ...limits.files } : limits.mounts;
    const reason = reasonIn(reasons, path);
    return reason === undefined ? [] : { key, got: path, reason, edit: `remove it from '${key}'` };
  });

/** Whether a restart loses the files of a volume of the catalogue, because the owner's `volumes` lacks it. */
function isVolumeMissing(subject: Subject, path: string): boolean {
  const { app, facts } = subject;
  if (survivesRestart(app, path) || app.skipBackup?.includes(path)) return false;
  const hasDataElsewhere = namedDataDirectories(subject).length > 0;
  const hasOwnFiles = facts.files.some((file) => isWithin(file, path));
  return !hasDataElsewhere && !hasOwnFiles;
}

function unsupportedVolumes(subject: Subject): readonly Unsupported[] {
  const { app, defaults, limits } = subject;
  const defaultVolumes = (defaults["volumes"] ?? {}) as Readonly<Record<string, number>>;
  const found: Unsupported[] = [];
  for (const [path, defaultGiB] of Object.entries(defaultVolumes)) {
    const edit = `write '${path}: ${defaultGiB}' in 'volumes'`;
    const sizeGiB = app.volumes[path];
    const minimumGiB = limits.minimumGiB?.[path] ?? 1;
    if (sizeGiB !== undefined && sizeGiB < minimumGiB) {
      const reason = `it needs at least ${minimumGiB}`;
      found.push({ key: "volumes", got: `${path} with ${sizeGiB} GiB`, reason, edit });
    }
    if (isVolumeMissing(subject, path)) {
      const reason = "a restart loses the files there";
      found.push({ key: "volumes", got: `a list without ${path}`, reason, edit });
    }
  }
  return found;
}

function problemsOf({ path, entry, app }: ResolvedApp, settings: PartialSettings): Problem[] {
  const readyMade = entryOf(entry);
  if (readyMade === undefined || !limitedKeys.some((key) => key in entry)) return [];
  const facts = factsOf(entry, settings);
  const defaults = readyMade.settings(facts);
  // Another image has another entry point.
  if (!repositoryOf(app.image).endsWith(imageNameOf(defaults.image).repository)) return [];

  const subject = { app, defaults, facts, limits: readyMade.limits?.(facts) ?? {} };
  const unsupported = [
    ...unsupportedUser(subject),
    ...chownedShares(subject),
    ...facts.variables.flatMap((name) => unsupportedVariable(subject, name)),
    ...unsupportedMounts(subject),
    ...unsupportedVolumes(subject),
  ];
  return unsupported.map(({ key, got, reason, edit, refused }): Problem => {
    const message = `${readyMade.title} does not support ${got}: ${reason}`;
    const problem = appProblem(path, key, message, edit);
    if (refused === undefined) return { ...problem, isWarning: true };
    return { ...problem, finding: appFinding("images-take-their-overrides", app.name, refused) };
  });
}

/** Names the overrides that the image of a ready-made application cannot take. */
export const readyMadeLimits: Check = (settings) =>
  completeAppsOf(settings).flatMap((app) => problemsOf(app, settings));
