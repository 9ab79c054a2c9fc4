import type { ResolvedApp } from "../../apps/model/app";
import { isExternal } from "../../apps/model/external";
import { appProblem, completeAppsOf, keyIn } from "../../apps/checks/appEntries";
import { duplicates } from "../../../base/lists";
import type { AppEntry } from "../../apps/model/validEntries";
import { checkSite } from "../../plans/siteCheck";
import { appFinding } from "../../../config/problems/finding";
import { removalFix, settingFix, textFix } from "../../../config/problems/fix";
import { containersOf } from "../../apps/model/containers";
import type { App } from "../../apps/model/apps";
import { isHomeOnly } from "../../../config/model/network/appAccess";
import { entryOf, factsOf } from "../../apps/model/readyMadeSettings";
import { hasScaleToZero, queueProxy } from "../../apps/model/scaleToZero";
import { topologyOf } from "../../../config/model/nodes/topology";
import { formatValue, type Problem } from "../../../config/problems/problem";
import type { CoreSettings } from "../../../config/sections/settings";
import type { ValidParts } from "../../../config/sections/values/validParts";
import { valueAt } from "../../../base/values";
import { minorDistance } from "../../../base/versions";
import { appLoginsOf } from "../login/clients";
import { oldestKubernetes } from "./chart";
import { type Serverless, subscriptionsOf, usesEvents } from "./schema";

type Own = ValidParts<Serverless>;
type Core = ValidParts<CoreSettings>;

const has = (value: object | undefined): boolean => Object.keys(value ?? {}).length > 0;

/** The first key of an application that Knative cannot run, with the reason. */
function obstacleOf(app: App): string | undefined {
  const overlap = "the pods of two revisions run at the same time";
  const onlyHttp = "only an HTTP request to 'port' wakes it";
  const noOrder = "Knative cannot start one container before another";
  const obstacles: readonly (readonly [key: string, isSet: boolean, reason: string])[] = [
    ["'workloads: external'", isExternal(app), "Knative runs only pods of the program"],
    ["'schedule'", app.schedule !== undefined, "a job already has no pod between its runs"],
    ["'volumes'", has(app.volumes), `${overlap}, and a volume has one writer`],
    ["'shared'", has(app.shared), "Knative's pods mount no claims"],
    ["'ports'", has(app.ports), onlyHttp],
    ["'routes'", has(app.routes), onlyHttp],
    ["'grpcPort'", app.grpcPort !== undefined, "the Gateway reaches Knative by HTTP/1.1"],
    ["'devices'", has(app.devices), "Knative runs no privileged container"],
    ["'access: home'", isHomeOnly(app), "it could not wake while the internet is down"],
    ["'vpn'", app.vpn !== undefined, noOrder],
    ["'cache'", app.cache !== undefined, noOrder],
    ["'sidecar: true'", app.containers.some(({ sidecar }) => sidecar === true), noOrder],
    [
      "'when: beforeRoute'",
      (app.setup ?? []).some(({ when }) => when === "beforeRoute"),
      "Knative would send requests before the step has ended",
    ],
  ];
  const [key, , reason] = obstacles.find(([, isSet]) => isSet) ?? [];
  return key && `it has ${key}: ${reason}`;
}

/** The ports of the queue proxy. */
const reservedPorts = [8008, 8012, 8013, 8022, 8112, 9090, 9091];
const reservedVariables = ["K_SERVICE", "K_CONFIGURATION", "K_REVISION"];

/** What Knative itself uses in the pod. */
function reservedProblems({ path, app }: AppEntry<App>, hasProxy: boolean): readonly Problem[] {
  const containers = containersOf(app);
  const ports = [
    ["port", app.port],
    ["metrics", valueAt(app.metrics, "port")],
    ...containers.map((container) => [keyIn(container, "port"), container.port] as const),
  ] as const;
  const taken = (key: string, what: string, value: unknown, edit: string): Problem => {
    const message = `expected another ${what}, got ${formatValue(value)}, which Knative uses in a pod with 'scaleToZero'`;
    return appProblem(path, key, message, edit);
  };
  return [
    ...ports
      .filter(([, port]) => reservedPorts.includes(Number(port)))
      .map(([key, port]) => taken(key, "port", port, "let the application listen on another port")),
    ...containers
      .filter(({ name }) => name === queueProxy.name)
      .map((container) =>
        taken(keyIn(container, "name"), "name", container.name, "choose another 'name'"),
      ),
    ...containers.flatMap((container) =>
      (["env", "secrets"] as const).flatMap((key) =>
        Object.entries(container[key] ?? {})
          .filter(([name, value]) =>
            name === "PORT" && container.role !== "beside"
              ? container.role !== "main" || (!hasProxy && Number(value) !== app.port)
              : reservedVariables.includes(name),
          )
          .map(([name]) => taken(keyIn(container, key), "variable", name, `remove ${name}`)),
      ),
    ),
  ];
}

/** Knative refuses the full name of the Service as a host name. */
function longAddresses({ app: { name } }: AppEntry<App>, core: Core): readonly Problem[] {
  const long = `${name}.${name}.svc`;
  return completeAppsOf(core)
    .filter(({ app }) => app.calls.includes(name))
    .flatMap(({ path, app }) =>
      (["env", "command", "args", "files", "templates", "containers", "setup"] as const)
        .filter((key) => JSON.stringify(app[key] ?? "").includes(long))
        .map((key) => {
          const message = `expected the address ${name}.${name}, got ${long}, at which an application with 'scaleToZero' does not answer`;
          return appProblem(path, key, message, `write ${name}.${name} in '${key}'`);
        }),
    );
}

const proxyLoginOf = (path: string, core: Core) =>
  appLoginsOf(core).find((appLogin) => appLogin.path === path && appLogin.mode === "proxy");

function sleepProblems(entry: ResolvedApp, core: Core): readonly Problem[] {
  const { path, app, entry: written } = entry;
  const reason = entryOf(written)?.staysAwake?.(factsOf(written, core)) ?? obstacleOf(app);
  const key = `${path}.scaleToZero`;
  if (reason !== undefined) {
    const message = `expected false, got true; '${app.name}' cannot sleep, because ${reason}`;
    return [{ path: key, message, ...removalFix(key) }];
  }
  const hasProxy = proxyLoginOf(path, core) !== undefined;
  return [
    ...missingPort(entry, "whose requests wake it"),
    ...reservedProblems(entry, hasProxy),
    ...longAddresses(entry, core),
  ];
}

function missingPort({ path, app }: AppEntry<App>, purpose: string): readonly Problem[] {
  if (app.port !== undefined) return [];
  const message = `is missing, expected the HTTP port ${purpose}`;
  return [{ ...appProblem(path, "port", message, "add 'port'"), cause: "missing" }];
}

function subscriptionProblems(entry: AppEntry<App>, core: Core): readonly Problem[] {
  const subscriptions = subscriptionsOf(entry.app).map((subscription, index) => ({
    ...subscription,
    index,
  }));
  if (subscriptions.length === 0) return [];
  const login = proxyLoginOf(entry.path, core);
  const isOpen = (path: string): boolean =>
    login === undefined ||
    (login.open ?? []).some((pattern) =>
      pattern.endsWith("/*") ? path.startsWith(pattern.slice(0, -1)) : pattern === path,
    );
  const at = (index: number): string => `${entry.path}.subscribe[${index}]`;
  return [
    ...missingPort(entry, "that gets its events"),
    ...duplicates(subscriptions, ({ type, schedule, path }) => `${type ?? schedule} ${path}`).map(
      ([{ index }, earlier]) => ({
        path: at(index),
        message: `expected each subscription once, got that of hybrid:${at(earlier.index)} again`,
        ...removalFix(at(index)),
      }),
    ),
    ...subscriptions
      .filter(({ path }) => /^\/+$/.test(path) && entry.app.hostnames.length > 0 && isOpen(path))
      .map(({ index, type, schedule }) => {
        const message = `expected a path of its own, got "/"; every visitor of ${entry.app.hostnames.join(", ")} could send an event`;
        const selector = type === undefined ? `schedule: '${schedule}'` : `type: ${type}`;
        const edit = `let the program take its events at /events, and write {${selector}, path: /events}`;
        return {
          ...appProblem(entry.path, `subscribe[${index}]`, message, edit),
          finding: appFinding("internal-paths-are-closed", entry.app.name),
        };
      }),
    ...subscriptions
      .filter(({ path }) => !isOpen(path))
      .map(({ index, path }) => {
        const message = `expected a path without login, got ${formatValue(path)}; an event has no session`;
        const edit = "give it a 'path' of its own, and list that in 'login.open'";
        return appProblem(entry.path, `subscribe[${index}]`, message, edit);
      }),
  ];
}

function siteProblems(
  { site }: Own,
  users: readonly AppEntry<App>[],
  core: Core,
): readonly Problem[] {
  const path = "serverless.site";
  const ofSite = checkSite(path, site, core);
  if (site === undefined || core.nodes === undefined || ofSite.length > 0) return ofSite;
  const { core: coreSite } = topologyOf(core);
  const user = users.find(({ app }) => app.site === coreSite && site !== coreSite);
  if (user === undefined) return [];
  const message = `expected "${coreSite}", got "${site}"; '${user.app.name}' depends on Knative, and so on that site`;
  return [{ path, message, ...removalFix(path), isWarning: true }];
}

function versionProblems({ cluster }: Core): readonly Problem[] {
  const version = cluster?.kubernetesVersion;
  if (version === undefined || minorDistance(oldestKubernetes, version) >= 0) return [];
  const message = `expected Kubernetes ${oldestKubernetes} or later for Knative, got ${version}`;
  return [
    {
      path: "serverless",
      message,
      ...textFix(
        "upgrade Kubernetes first (docs/operate/operations.md#upgrade-talos-and-kubernetes)",
      ),
    },
  ];
}

export function checkServerless(own: Own, core: Core): readonly Problem[] {
  const users = completeAppsOf(core).filter(({ app }) => hasScaleToZero(app) || usesEvents(app));
  const needsEvents = own.eventing === false ? users.find(({ app }) => usesEvents(app)) : undefined;
  const path = "serverless.eventing";
  const message = `expected true, got false; hybrid:${needsEvents?.path} uses events`;
  return [
    ...versionProblems(core),
    ...siteProblems(own, users, core),
    ...(needsEvents === undefined ? [] : [{ path, message, ...settingFix(path, true) }]),
    ...users.filter(({ app }) => hasScaleToZero(app)).flatMap((user) => sleepProblems(user, core)),
    ...users.flatMap((user) => subscriptionProblems(user, core)),
  ];
}
