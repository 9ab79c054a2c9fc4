import { allowedRequests } from "../model/calls";
import { missingKeys } from "../model/resolve";
import { isStopped } from "../model/stopped";
import { editFix } from "../../../config/problems/fix";
import { podMemory } from "../model/containers";
import { publicPortsOf } from "../../../config/model/network/ports";
import type { App } from "../model/apps";
import { namespaceOwners } from "../../../config/model/cluster/installedParts";
import { startsWithS6 } from "../images/knownImages";
import { type Problem, formatValue } from "../../../config/problems/problem";
import { appProblem, appsOf, completeAppsOf } from "./appEntries";
import { duplicates } from "../../../base/lists";
import type { AppEntry } from "../model/validEntries";
import type { Check, PartialSettings } from "../../../config/checks/common/check";

/** An application has the namespace of its name. */
function takenNames(settings: PartialSettings): readonly Problem[] {
  const owners = namespaceOwners(settings);
  return appsOf(settings).flatMap(({ path, app: { name } }) => {
    if (!owners.has(name)) return [];
    const section = owners.get(name);
    const message = `expected another name, got ${formatValue(name)}, a namespace of ${section === undefined ? "the cluster itself" : `hybrid:${section}`}`;
    if (section === undefined) return [appProblem(path, "name", message, "choose another name")];
    const edit = `choose another name at hybrid:${path}. A deployed application starts with empty volumes under a new name; to keep its name, leave hybrid:${section} off`;
    return [{ path: `${path}.name`, message, ...editFix(edit) }];
  });
}

const missingKey = (path: string, key: string, expected: string, edit: string): Problem => ({
  ...appProblem(path, key, `is missing, expected ${expected}`, edit),
  cause: "missing",
});

const unusableKeys = ({ path, app }: AppEntry): readonly Problem[] =>
  missingKeys(app).map((key) =>
    missingKey(path, key, "it in an application without 'use'", `add '${key}'`),
  );

/** Values that contradict each other within one application. */
function contradictions(
  { path, app }: AppEntry<App>,
  names: readonly string[],
): readonly Problem[] {
  const problems: Problem[] = [];
  const refuse = (key: string, message: string, fix: string): void => {
    problems.push(appProblem(path, key, message, fix));
  };
  const { port, ports = [], hostnames, volumes, user, replicas, schedule, calls } = app;
  if (hostnames.length > 0 && port === undefined && publicPortsOf([app]).length === 0) {
    problems.push(missingKey(path, "port", "the port that serves the host names", "add 'port'"));
  }
  if (replicas > 1 && Object.keys(volumes).length > 0) {
    const message = `expected 1, got ${replicas}; only one pod can write to a volume`;
    refuse("replicas", message, "set 'replicas' to 1, or remove 'volumes'");
  }
  if (Object.keys(volumes).length > 0 && user === undefined) {
    const expected = "the user id of the image, which then owns the volumes";
    const edit = startsWithS6(app)
      ? "add 'user: 0' and 'podSecurity: baseline', because this image starts as root,"
      : "add 'user', such as 1000, or 0 for an image that starts as root,";
    problems.push(missingKey(path, "user", expected, edit));
  }
  if (user === 0 && app.podSecurity === "restricted") {
    refuse("user", "expected a user other than root, got 0", "add 'podSecurity: baseline'");
  }
  if (schedule !== undefined && (port !== undefined || ports.length > 0 || replicas > 1)) {
    const message =
      "expected no schedule beside a port or replicas, got one; a job serves no requests";
    refuse("schedule", message, "remove 'schedule', or 'port', 'ports', 'hostname' and 'replicas'");
  }
  if (schedule !== undefined && app.containers.some(({ sidecar }) => sidecar === undefined)) {
    const message =
      "a job ends only when all of its containers have exited, and no further run starts until then";
    const problem = appProblem(
      path,
      "containers",
      message,
      "set 'sidecar: true' on each container that keeps running, and 'sidecar: false' on the others",
    );
    problems.push({ ...problem, isWarning: true });
  }
  for (const called of calls.filter((name) => !names.includes(name))) {
    const message = `expected names of other applications, got ${formatValue(called)}`;
    refuse("calls", message, `choose from ${names.join(", ")}`);
  }
  return problems;
}

/** Cilium limits requests only on the HTTP port. */
const limitsWithoutPort = (all: readonly AppEntry<App>[]): readonly Problem[] =>
  all.flatMap(({ path, app }) =>
    all
      .filter(({ app: called }) => called.port === undefined)
      .filter(({ app: called }) => allowedRequests(app.limitedCalls ?? [], called.name))
      .map(({ app: { name } }) =>
        appProblem(
          path,
          "calls",
          `expected an application with an HTTP port beside 'paths', got ${formatValue(name)}`,
          `write only the name ${name} in 'calls'`,
        ),
      ),
  );

/** Each application is complete, and has a name of its own. */
export const apps: Check = (settings) => {
  const entries = appsOf(settings);
  const names = entries.map(({ app }) => app.name);
  return [
    ...takenNames(settings),
    ...limitsWithoutPort(completeAppsOf(settings)),
    ...entries.flatMap(unusableKeys),
    ...completeAppsOf(settings).flatMap((entry) => contradictions(entry, names)),
    ...duplicates(entries, ({ app }) => app.name).map(([{ path, app }, earlier]) => {
      const message = `expected another name, got ${formatValue(app.name)}, which hybrid:${earlier.path}.name has too`;
      return appProblem(path, "name", message, "choose another 'name'");
    }),
  ];
};

/** Memory of each pod of the applications of a site. */
export const podsOfApps = (settings: PartialSettings, site: App["site"]) =>
  completeAppsOf(settings)
    .filter(({ app }) => app.site === site && !isStopped(app))
    .flatMap(({ path, app }) => {
      const pod = { path, ...podMemory(app), ...(app.gpu === true && { usesGpu: true }) };
      return Array.from({ length: app.replicas }, () => pod);
    });
